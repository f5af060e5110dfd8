package io.lodestone.cli.ctl;

import com.google.common.collect.Iterables;
import io.lodestone.backup.access.AccessRequest;
import io.lodestone.backup.access.AccessResolver;
import io.lodestone.backup.config.SettingsLocation;
import io.lodestone.client.ClusterAccess;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.slf4j.LoggerFactory;

/**
 * Gives {@code ctl} the cluster that {@code LODESTONE_CLUSTER} selects. It has etcdctl's parser,
 * and so takes the values as flags. Its own {@code --cluster} is etcdctl's.
 */
@NullMarked
public final class CtlSettings {
  private final Map<String, String> given = new HashMap<>();
  private final AccessResolver access;

  public CtlSettings(SettingsLocation location, List<String> arguments) {
    location
        .environment()
        .forEach(
            (variable, value) -> {
              if (variable.startsWith("ETCDCTL_")) {
                given.put(
                    variable.replace("ETCDCTL_", "--").replace('_', '-').toLowerCase(Locale.ROOT),
                    value);
              }
            });
    for (int i = 0; i < arguments.size() && !arguments.get(i).equals("--"); i++) {
      String[] parts = arguments.get(i).split("=", 2);
      given.put(parts[0], parts.length > 1 ? parts[1] : Iterables.get(arguments, i + 1, ""));
    }
    boolean namesCluster = given.containsKey("--endpoints") || given.containsKey("--discovery-srv");
    access =
        new AccessResolver(
            location,
            new AccessRequest(
                Optional.empty(),
                location.variable(AccessResolver.CLUSTER_VARIABLE).filter(any -> !namesCluster),
                AccessRequest.RepositoryNeed.OPTIONAL,
                /* namesTarget= */ true,
                /* worksWithoutSettings= */ false),
            note -> LoggerFactory.getLogger(CtlSettings.class).atDebug().log(note));
  }

  AccessResolver access() {
    return access;
  }

  /** Returns the flags to add. None if the line or etcdctl's variables name endpoints. */
  public List<String> flags() {
    if (access.cluster().isEmpty()) {
      return List.of();
    }
    ClusterAccess cluster = access.named(ClusterAccess.NONE).withSchemes();
    Map<String, String> flags = new LinkedHashMap<>();
    flags.put("--endpoints", String.join(",", cluster.endpoints()));
    cluster.tls().caFile().ifPresent(file -> flags.put("--cacert", file.toString()));
    cluster.tls().certificateFile().ifPresent(file -> flags.put("--cert", file.toString()));
    cluster.tls().keyFile().ifPresent(file -> flags.put("--key", file.toString()));
    cluster.tls().serverName().ifPresent(name -> flags.put("--tls-server-name", name));
    if (cluster.tls().skipVerify()) {
      flags.put("--insecure-skip-tls-verify", "true");
    }
    if (!given.containsKey("--user")) {
      cluster.login().user().ifPresent(user -> flags.put("--user", user));
      if (!given.containsKey("--password") && !given.containsKey("--password-file")) {
        // These arguments exist only within this process.
        cluster
            .login()
            .toCredentials(access.environment())
            .ifPresent(login -> flags.put("--password", login.password()));
      }
    }
    access
        .repository(Optional.ofNullable(given.get("--repository")))
        .ifPresent(address -> flags.put("--repository", address));
    access.keyset(Optional.empty()).ifPresent(keyset -> flags.put("--keyset", keyset));
    flags.keySet().removeAll(given.keySet());
    return flags.entrySet().stream().map(flag -> flag.getKey() + "=" + flag.getValue()).toList();
  }
}
