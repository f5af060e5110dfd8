package io.lodestone.ctl.command;

import io.lodestone.ctl.syntax.Flag;
import java.util.List;
import java.util.stream.Stream;

/** The flags that all commands have: those of etcdctl, and ours for repositories and the shell. */
public final class GlobalFlags {
  public static final Flag ENDPOINTS =
      Flag.list("endpoints", "client addresses of members, by commas")
          .withDefault("127.0.0.1:2379");
  public static final Flag WRITE_OUT =
      Flag.text("write-out", "the format of results: simple, fields, json, protobuf or table")
          .withLetter("w")
          .withDefault("simple");
  public static final Flag HEX = Flag.toggle("hex", "print keys and values as hex bytes");
  public static final Flag COMMAND_TIMEOUT =
      Flag.duration("command-timeout", "how long a request may take").withDefault("5s");
  public static final Flag DIAL_TIMEOUT =
      Flag.duration("dial-timeout", "how long an attempt to connect or to log in may take")
          .withDefault("2s");
  public static final Flag CACERT =
      Flag.text("cacert", "PEM file with the CA that signed the members' certificates");
  public static final Flag CERT = Flag.text("cert", "PEM file with our client certificate");
  public static final Flag KEY = Flag.text("key", "PEM file with its private key");
  public static final Flag INSECURE_TRANSPORT =
      Flag.toggle(
              "insecure-transport",
              "false: use TLS for addresses without a scheme, also without TLS files")
          .withDefault("true");
  public static final Flag SKIP_VERIFY =
      Flag.toggle(
          "insecure-skip-tls-verify", "accept any certificate: whoever answers gets our password");
  public static final Flag USER =
      Flag.secret("user", "USER or USER:PASSWORD to log in as; a missing password is asked for");
  public static final Flag PASSWORD = Flag.secret("password", "the user's password");
  public static final Flag DISCOVERY_SRV =
      Flag.text("discovery-srv", "a domain whose SRV records name the members").withLetter("d");
  public static final Flag DISCOVERY_SRV_NAME =
      Flag.text("discovery-srv-name", "the suffix of these records' service name");
  public static final Flag INSECURE_DISCOVERY =
      Flag.toggle(
              "insecure-discovery",
              "false: take only records with TLS, and expect the domain in certificates")
          .withDefault("true");
  public static final Flag DEBUG =
      Flag.toggle("debug", "print the settings, and the stack trace of a failure");

  /** Those of etcdctl. Each has an {@code ETCDCTL_} variable. */
  static final List<Flag> OF_ETCDCTL =
      List.of(
          ENDPOINTS,
          WRITE_OUT,
          HEX,
          COMMAND_TIMEOUT,
          DIAL_TIMEOUT,
          CACERT,
          CERT,
          KEY,
          INSECURE_TRANSPORT,
          SKIP_VERIFY,
          USER,
          PASSWORD,
          DISCOVERY_SRV,
          DISCOVERY_SRV_NAME,
          INSECURE_DISCOVERY,
          Flag.duration("keepalive-time", "without effect: a silent connection is pinged after 10s")
              .withDefault("2s"),
          Flag.duration("keepalive-timeout", "without effect: it is given up 10s later")
              .withDefault("6s"),
          DEBUG);

  public static final Flag HELP = Flag.toggle("help", "print this help").withLetter("h");
  public static final Flag REPOSITORY =
      Flag.text("repository", "where the cluster's backups are kept, for --at");
  public static final Flag AT =
      Flag.text("at", "read keys from the repository, as they were at this revision or time");
  static final Flag KEYSET = Flag.text("keyset", "the keys that the repository is encrypted with");
  static final Flag LINEAGE =
      Flag.text("lineage", "which of the repository's histories, as 'backup list' names it");
  public static final Flag RAW =
      Flag.toggle("raw", "in the shell: Kubernetes' objects as they are stored, not as YAML");
  public static final Flag SHOW_SECRETS =
      Flag.toggle(
          "show-secrets",
          "in the shell: the data of Kubernetes' Secrets, which YAML masks otherwise");
  static final Flag ENCRYPTION =
      Flag.text(
          "encryption-provider-config",
          "in the shell: the API server's file for objects that are encrypted at rest");
  static final Flag ETCD_PREFIX =
      Flag.text("etcd-prefix", "in the shell: where the API server keeps its objects")
          .withDefault("/registry");

  /** Those that select a history of backups. */
  public static final List<Flag> OF_REPOSITORY = List.of(REPOSITORY, KEYSET, LINEAGE);

  /** Those that have no variable. */
  static final List<Flag> OURS =
      List.of(REPOSITORY, AT, KEYSET, LINEAGE, RAW, SHOW_SECRETS, ENCRYPTION, ETCD_PREFIX, HELP);

  private GlobalFlags() {}

  public static List<Flag> all() {
    return Stream.concat(OF_ETCDCTL.stream(), OURS.stream()).toList();
  }
}
