package io.lodestone.cli.option;

import io.lodestone.api.RedactedAddresses;
import io.lodestone.client.SrvDiscovery;
import io.lodestone.ctl.command.GlobalFlags;
import io.lodestone.ctl.syntax.CtlFlag;
import io.lodestone.ctl.syntax.CtlFlags;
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
public record EtcdctlVariables(Map<String, String> environment) {

  static final EtcdctlVariables NONE = new EtcdctlVariables(Map.of());

  public static EtcdctlVariables ofProcess() {
    return new EtcdctlVariables(System.getenv());
  }

  /**
   * The endpoints that the variables name; empty if they name none. Logs them, since the command
   * line does not show them.
   */
  public List<String> endpoints() {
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
      log()
          .atInfo()
          .addKeyValue("endpoints", RedactedAddresses.text(String.join(",", endpoints)))
          .log("using the cluster set by the ETCDCTL_ variables");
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

  Optional<String> text(CtlFlag flag) {
    return Optional.ofNullable(environment.get(flag.variable())).filter(value -> !value.isEmpty());
  }

  /** A file that does not exist counts as none. */
  Optional<Path> file(CtlFlag flag) {
    Optional<Path> file = text(flag).map(Path::of);
    if (file.isPresent() && !Files.isReadable(file.get())) {
      ignore(flag, "its file cannot be read");
      return Optional.empty();
    }
    return file;
  }

  /** The value of one variable, or else etcdctl's default. */
  CtlFlags values(CtlFlag flag) {
    try {
      return text(flag).map(value -> CtlFlags.NONE.with(flag, value)).orElse(CtlFlags.NONE);
    } catch (IllegalArgumentException e) {
      ignore(flag, e.getMessage());
      return CtlFlags.NONE;
    }
  }

  /** Warns that a variable is not used. */
  static void ignore(CtlFlag flag, String reason) {
    log()
        .atWarn()
        .addKeyValue("variable", flag.variable())
        .addKeyValue("reason", reason)
        .log("ignoring an environment variable");
  }

  /** Not a field, since {@code --help} loads this class and should not start the logging. */
  private static Logger log() {
    return LoggerFactory.getLogger(EtcdctlVariables.class);
  }
}
