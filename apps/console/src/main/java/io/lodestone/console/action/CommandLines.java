package io.lodestone.console.action;

import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.console.config.ClusterConfig.BackupConfig;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.text.ShellCommand;
import io.lodestone.repository.chain.Lineage;
import java.util.stream.Collectors;

/**
 * Builds the commands that do in a shell what a page offers. They never contain a secret.
 * Stateless.
 */
public final class CommandLines {
  private CommandLines() {}

  /** A command of this program that reads a lineage of the cluster's repository. */
  public static ShellCommand onRepository(String command, Cluster cluster, Lineage lineage) {
    return onRepository(command, cluster).option("--lineage", lineage);
  }

  static ShellCommand onRepository(String command, Cluster cluster) {
    BackupConfig backup = cluster.backupConfig();
    ShellCommand line =
        new ShellCommand("lodestone " + command)
            .option("--repository", backup.repository().address());
    backup.keyset().ifPresent(keyset -> line.option("--keyset", keyset));
    return line;
  }

  /** Adds the options that reach all members. A user's password is left out. */
  static ShellCommand withCluster(ShellCommand line, Cluster cluster) {
    return withEndpoints(
        line,
        cluster,
        cluster.config().source().endpoints().stream()
            .map(Endpoint::toString)
            .collect(Collectors.joining(",")));
  }

  /** The same for some members. etcdctl has the same options. */
  static ShellCommand withEndpoints(ShellCommand line, Cluster cluster, String endpoints) {
    ClientOptions source = cluster.config().source();
    line.option("--endpoints", endpoints);
    source.tls().caFile().ifPresent(file -> line.option("--cacert", file));
    source.tls().certificateFile().ifPresent(file -> line.option("--cert", file));
    source.tls().keyFile().ifPresent(file -> line.option("--key", file));
    source.credentials().ifPresent(login -> line.option("--user", login.user()));
    return line;
  }
}
