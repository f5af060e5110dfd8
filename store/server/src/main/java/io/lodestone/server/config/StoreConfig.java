package io.lodestone.server.config;

import io.lodestone.ports.config.ListenerConfig;
import io.lodestone.ports.config.RequestLimits;
import io.lodestone.ports.config.TlsConfig;
import io.lodestone.settings.FilePaths;
import io.lodestone.settings.InvalidConfigException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * All settings of a store, checked. Immutable.
 *
 * @param httpUrls where HTTP is served; {@code clientUrls} then speak gRPC only. If empty, {@code
 *     clientUrls} serve both
 * @param electionTimeout also decides the least TTL of a lease: 1.5 times this
 * @param initialCluster names and peer URLs of a new cluster's members, this one among them
 * @param joining the cluster exists already and this member was added to it
 * @param authTokenSpec the value of etcd's {@code --auth-token}
 * @param notices warnings for the log about questionable flags. Examples: a flag has no effect in
 *     this store, or a certificate is ignored because the URL is not https
 */
public record StoreConfig(
    String name,
    Path dataDir,
    List<URI> clientUrls,
    List<URI> httpUrls,
    List<URI> metricsUrls,
    List<URI> peerUrls,
    List<URI> advertiseClientUrls,
    List<URI> advertisePeerUrls,
    Duration heartbeatInterval,
    Duration electionTimeout,
    Map<String, List<String>> initialCluster,
    boolean joining,
    String clusterToken,
    boolean forceNewCluster,
    boolean strictReconfigCheck,
    long snapshotCount,
    long catchUpEntries,
    RequestLimits limits,
    CompactionConfig compaction,
    CorruptionConfig corruption,
    TlsConfig clientTls,
    TlsConfig peerTls,
    List<String> cors,
    List<String> hostWhitelist,
    boolean gateway,
    String authTokenSpec,
    Duration authTokenTtl,
    int bcryptCost,
    Duration watchProgressInterval,
    boolean leaseCheckpoint,
    boolean leaseCheckpointPersist,
    boolean synced,
    boolean extensiveMetrics,
    LogConfig log,
    List<String> notices) {
  public StoreConfig {
    clientUrls = List.copyOf(clientUrls);
    httpUrls = List.copyOf(httpUrls);
    metricsUrls = List.copyOf(metricsUrls);
    peerUrls = List.copyOf(peerUrls);
    advertiseClientUrls = List.copyOf(advertiseClientUrls);
    advertisePeerUrls = List.copyOf(advertisePeerUrls);
    initialCluster = Map.copyOf(initialCluster);
    cors = List.copyOf(cors);
    hostWhitelist = List.copyOf(hostWhitelist);
    notices = List.copyOf(notices);
  }

  /** The settings of the ports for clients. */
  public ListenerConfig listeners() {
    return new ListenerConfig(
        clientUrls,
        httpUrls,
        metricsUrls,
        clientTls,
        dataDir.resolve("fixtures").resolve("client"),
        limits,
        cors,
        hostWhitelist,
        gateway);
  }

  /**
   * Reads flags, then variables, or the config file alone if one is named. Fails with {@link
   * InvalidConfigException}, with etcd's message if etcd has one.
   */
  public static StoreConfig read(List<String> arguments, Map<String, String> environment) {
    FlagValues.Builder typed = new FlagValues.Builder();
    FlagReader.readCommandLine(arguments, typed);
    FlagReader.readEnvironment(environment, typed);
    Optional<String> file = typed.get(Flags.CONFIG_FILE).filter(path -> !path.isEmpty());
    if (file.isEmpty()) {
      return new ConfigReader(typed.build()).read();
    }
    FlagValues.Builder filed = new FlagValues.Builder();
    ConfigFile.read(FilePaths.parse(file.get()), filed);
    return new ConfigReader(filed.build()).read();
  }

  /** One line for each flag: its name, what it takes, what it does; for {@code --help}. */
  public static List<FlagHelp> help() {
    return Flags.all().stream()
        .filter(flag -> flag.use() == Flag.Use.WORKS)
        .map(
            flag ->
                new FlagHelp("--" + flag.name(), flag.kind().hint(), flag.fallback(), flag.help()))
        .toList();
  }

  /** The names of flags that are accepted without effect. */
  public static List<String> pointless() {
    return Flags.all().stream()
        .filter(flag -> flag.use() == Flag.Use.POINTLESS)
        .map(flag -> "--" + flag.name())
        .toList();
  }

  /** What {@code --help} says of a flag. */
  public record FlagHelp(String name, String takes, String fallback, String help) {}

  /**
   * Reads flags from a command line ({@code --a=b}, {@code --a b}, one dash or two) and from
   * environment variables.
   */
  private static final class FlagReader {
    private static final String VARIABLE_PREFIX = "ETCD_";

    private FlagReader() {}

    static void readCommandLine(List<String> arguments, FlagValues.Builder values) {
      Iterator<String> rest = arguments.iterator();
      while (rest.hasNext()) {
        String argument = rest.next();
        String typed = argument.replaceFirst("^--?", "");
        if (typed.equals(argument) || typed.isEmpty()) {
          throw new InvalidConfigException(
              "'" + argument + "' is not a valid flag", "flags begin with dashes; see --help");
        }
        int equals = typed.indexOf('=');
        Flag flag = flag(equals < 0 ? typed : typed.substring(0, equals));
        String where = "flag -" + flag.name();
        if (equals >= 0) {
          values.replace(flag, typed.substring(equals + 1), where);
        } else if (flag.kind() == Flag.Kind.SWITCH) {
          values.replace(flag, "true", where);
        } else if (rest.hasNext()) {
          values.replace(flag, value(flag, rest), where);
        } else {
          throw new InvalidConfigException(
              "flag needs an argument: -" + flag.name(),
              "--" + flag.name() + " takes " + flag.kind().hint());
        }
      }
    }

    /** The next argument, or several of them if a list was typed with blanks after its commas. */
    private static String value(Flag flag, Iterator<String> rest) {
      StringBuilder value = new StringBuilder(rest.next());
      while (flag.kind().isList() && value.toString().endsWith(",") && rest.hasNext()) {
        value.append(rest.next());
      }
      return value.toString();
    }

    private static Flag flag(String name) {
      return Flags.named(name)
          .orElseThrow(
              () ->
                  new InvalidConfigException(
                      "flag provided but not defined: -" + name,
                      "did you mean --" + Flags.nearest(name) + "? --help lists them all"));
    }

    /** Reads the variables that begin with ETCD_. As in etcd, unknown ones are only logged. */
    static void readEnvironment(Map<String, String> environment, FlagValues.Builder values) {
      for (Flag flag : Flags.all()) {
        for (String variable : flag.variables()) {
          String value = environment.getOrDefault(variable, "");
          if (!value.isEmpty()) {
            values.set(flag, value, variable);
          }
        }
      }
      Set<String> known =
          Flags.all().stream()
              .flatMap(flag -> flag.variables().stream())
              .collect(Collectors.toSet());
      for (String variable : environment.keySet()) {
        if (variable.startsWith(VARIABLE_PREFIX) && !known.contains(variable)) {
          values.notice("unrecognized environment variable " + variable);
        }
      }
    }
  }
}
