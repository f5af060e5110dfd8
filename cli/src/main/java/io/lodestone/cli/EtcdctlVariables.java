package io.lodestone.cli;

import io.lodestone.api.RedactedAddresses;
import io.lodestone.ctl.command.GlobalFlags;
import io.lodestone.ctl.connection.SrvDiscovery;
import io.lodestone.ctl.syntax.Flag;
import io.lodestone.ctl.syntax.FlagValues;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@code ETCDCTL_} variables, as the commands other than {@code ctl} read them. They only stand
 * in for options that are not given, and a value that cannot be read counts as none. So an
 * environment that was made for etcdctl never makes a command line wrong. Immutable.
 */
record EtcdctlVariables(Map<String, String> environment) {
  private static final Logger LOG = LoggerFactory.getLogger(EtcdctlVariables.class);

  static final EtcdctlVariables NONE = new EtcdctlVariables(Map.of());

  static EtcdctlVariables ofProcess() {
    return new EtcdctlVariables(System.getenv());
  }

  /**
   * The endpoints that the variables name; empty if they name none. Logs them, since the command
   * line does not show them.
   */
  List<String> endpoints() {
    List<String> endpoints =
        text(GlobalFlags.DISCOVERY_SRV)
            .map(
                domain ->
                    SrvDiscovery.SYSTEM
                        .clientUrls(domain, text(GlobalFlags.DISCOVERY_SRV_NAME).orElse(""))
                        .stream()
                        .filter(
                            url ->
                                url.startsWith("https:")
                                    || values(GlobalFlags.INSECURE_DISCOVERY)
                                        .isOn(GlobalFlags.INSECURE_DISCOVERY))
                        .toList())
            .orElseGet(this::listedEndpoints);
    if (!endpoints.isEmpty()) {
      LOG.atInfo()
          .addKeyValue("endpoints", RedactedAddresses.text(String.join(",", endpoints)))
          .log("the cluster is the one that ETCDCTL_ variables name");
    }
    return endpoints;
  }

  private List<String> listedEndpoints() {
    return text(GlobalFlags.ENDPOINTS).isPresent()
        ? values(GlobalFlags.ENDPOINTS).items(GlobalFlags.ENDPOINTS)
        : List.of();
  }

  /**
   * These variables, unless they name a cluster that has none of {@code given}: its login and its
   * CA are not meant for another.
   */
  EtcdctlVariables forEndpoints(List<String> given) {
    boolean namesCluster =
        text(GlobalFlags.ENDPOINTS).isPresent() || text(GlobalFlags.DISCOVERY_SRV).isPresent();
    return namesCluster && Collections.disjoint(addresses(given), addresses(listedEndpoints()))
        ? NONE
        : this;
  }

  private static List<String> addresses(List<String> endpoints) {
    return endpoints.stream().map(endpoint -> endpoint.replaceAll("^\\w+://|/$", "")).toList();
  }

  Optional<String> text(Flag flag) {
    return Optional.ofNullable(environment.get(flag.variable())).filter(value -> !value.isEmpty());
  }

  /** A file that does not exist counts as none. */
  Optional<Path> file(Flag flag) {
    Optional<Path> file = text(flag).map(Path::of);
    if (file.isPresent() && !Files.isReadable(file.get())) {
      ignore(flag, "its file cannot be read");
      return Optional.empty();
    }
    return file;
  }

  /** The value of one variable, or else etcdctl's default. */
  FlagValues values(Flag flag) {
    try {
      return text(flag).map(value -> FlagValues.NONE.with(flag, value)).orElse(FlagValues.NONE);
    } catch (IllegalArgumentException e) {
      ignore(flag, e.getMessage());
      return FlagValues.NONE;
    }
  }

  /** Warns that a variable is not used. */
  static void ignore(Flag flag, String reason) {
    LOG.atWarn()
        .addKeyValue("variable", flag.variable())
        .addKeyValue("reason", reason)
        .log("ignoring a variable");
  }
}
