package io.lodestone.migrate;

import io.lodestone.api.ClusterId;
import io.lodestone.etcdfile.member.ClusterSpec;
import io.lodestone.etcdfile.member.FirstRaftIndex;
import io.lodestone.etcdfile.member.MemberDirectorySink;
import io.lodestone.revisions.LeasePolicy;
import io.lodestone.revisions.RevisionSink;
import io.lodestone.revisions.StoreImportOptions;
import io.lodestone.revisions.files.PrivateFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The new data directories for the members of a stock etcd cluster, the destination of a migration.
 * Immutable.
 *
 * @param directories the path at which each member's directory is written, by the member's name;
 *     whoever starts the member has to move the directory to its machine
 * @param walDirectories the same for the logs of members that will run with {@code --wal-dir}
 */
public record NewEtcdDirectories(
    ClusterSpec cluster, Map<String, Path> directories, Map<String, Path> walDirectories)
    implements DestinationSeed {
  public NewEtcdDirectories {
    directories = Map.copyOf(directories);
    walDirectories = Map.copyOf(walDirectories);
  }

  /** For members that keep their logs in their data directories. */
  public NewEtcdDirectories(ClusterSpec cluster, Map<String, Path> directories) {
    this(cluster, directories, Map.of());
  }

  @Override
  public List<Path> targets() {
    return Stream.concat(directories.values().stream(), walDirectories.values().stream())
        .sorted()
        .toList();
  }

  @Override
  public Optional<ClusterId> clusterId() {
    return Optional.of(cluster.clusterId());
  }

  @Override
  public int members() {
    return cluster.members().size();
  }

  @Override
  public RevisionSink open(StoreImportOptions rules) throws IOException {
    return open(rules, FirstRaftIndex.LOWEST);
  }

  @Override
  public RevisionSink open(StoreImportOptions rules, FirstRaftIndex index) throws IOException {
    for (Path directory : targets()) {
      PrivateFiles.createDirectories(directory.toAbsolutePath().getParent());
    }
    if (rules.leases() == LeasePolicy.HOLD) {
      StoreImportOptions rows = new StoreImportOptions(LeasePolicy.FULL, rules.bumpRevisions());
      return new MemberDirectorySink(cluster, directories, walDirectories, rows)
          .startingAt(index)
          .holdingLeasesInLog();
    }
    return new MemberDirectorySink(cluster, directories, walDirectories, rules).startingAt(index);
  }
}
