package io.lodestone.restore.machine;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;

/**
 * Sets up a migration's new member on a machine, and takes it away again. Nothing that the machine
 * had is overwritten. Each change may be repeated, also after it was interrupted.
 */
public interface MemberInstaller {
  /** The folder of the member's certificates and keys. */
  String PKI = "/etc/etcd/pki/";

  /**
   * What {@link #uninstall} puts back. Journals store it, and earlier ones lack the last two.
   *
   * @param active whether an etcd was running
   * @param files the names in {@link #PKI}
   */
  record State(
      boolean enabled,
      boolean active,
      Set<String> files,
      boolean lacksService,
      boolean lacksUser) {}

  static String dataDirectory(String name) {
    return "/var/lib/etcd/" + name;
  }

  State state() throws IOException, InterruptedException;

  /** Returns the etcd that the member will run. Fails with a hint if there is none. */
  Path program();

  /** Returns the {@code Platform.serviceOptions} that the member will have. */
  Map<String, String> serviceOptions() throws IOException;

  /** Returns the part of an old member's hardening that {@link #install} would apply. */
  Hardening applicable(Hardening old) throws IOException;

  /**
   * Fails with a hint if a member of this name could not be installed, or would overwrite files.
   */
  void requireVacant(String name) throws IOException;

  /** Whether the machine's etcd has the settings of {@link #install}. */
  boolean isInstalled();

  /**
   * Stops the machine's etcd, and sets it up as the new member, which starts with the machine.
   *
   * @param variables all of etcd's settings
   * @param files the content for {@link #PKI} in Base64, by name
   */
  void install(String name, Map<String, String> variables, Map<String, String> files, Hardening old)
      throws IOException, InterruptedException;

  /** Starts the member, and fails with its log if it keeps exiting. It may not be ready yet. */
  void start() throws IOException, InterruptedException;

  /** Changes the member's {@code initial-cluster}, without a restart. */
  void setInitialCluster(String members) throws IOException;

  /** Puts the machine back as it was, but keeps the member's data under another name. */
  void uninstall(String name, State before) throws IOException, InterruptedException;
}
