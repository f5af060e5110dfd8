package io.lodestone.restore;

import com.google.common.collect.ImmutableMap;
import io.lodestone.etcdfile.member.ClusterSpec;
import io.lodestone.etcdfile.member.FirstRaftIndex;
import io.lodestone.etcdfile.member.MemberDirectorySink;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.restore.root.RootFiles;
import io.lodestone.revisions.RevisionSink;
import io.lodestone.revisions.StoreImportOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The data directories of one or all members of a new etcd cluster. The cluster gets new ids: no
 * old member can join it, and members that are restored separately form a cluster only if they have
 * the same data. Immutable.
 */
@NullMarked
public final class DataDirectories extends RestoreTarget {
  /** How the ids follow from the cluster's token; see {@link ClusterIdentity}. */
  enum Ids {
    NEW,
    NEW_UNLESS_TOKEN_REPEATS,
    EXACT
  }

  private final ClusterSpec cluster;
  private final Ids ids;
  private final Optional<String> onlyMember;
  private final Path dataRoot;
  private final Optional<Path> walRoot;
  private final FirstRaftIndex firstIndex;

  DataDirectories(
      ClusterSpec cluster, Optional<String> onlyMember, Path dataRoot, Optional<Path> walRoot) {
    this(cluster, onlyMember, dataRoot, walRoot, new RestoredRaftIndex(), Ids.NEW);
  }

  private DataDirectories(
      ClusterSpec cluster,
      Optional<String> onlyMember,
      Path dataRoot,
      Optional<Path> walRoot,
      FirstRaftIndex firstIndex,
      Ids ids) {
    this.ids = ids;
    this.firstIndex = firstIndex;
    this.cluster = cluster;
    this.onlyMember = onlyMember;
    this.dataRoot = dataRoot;
    this.walRoot = walRoot;
  }

  /**
   * Writes the logs elsewhere, for members that run with etcd's {@code --wal-dir}: a single
   * member's to {@code directory}, otherwise each to {@code directory/<name>}.
   */
  public DataDirectories withWalDirectory(Path directory) {
    return new DataDirectories(
        cluster, onlyMember, dataRoot, Optional.of(directory), firstIndex, ids);
  }

  /**
   * Uses the Raft index and the {@linkplain #withExactIds ids} of etcd's own restore, for a member
   * whose peers were restored by etcdutl or by an earlier release. Clients that keep a simple token
   * of the old cluster then hang.
   */
  public DataDirectories withLowestRaftIndex() {
    return new DataDirectories(
        cluster, onlyMember, dataRoot, walRoot, FirstRaftIndex.LOWEST, Ids.EXACT);
  }

  /**
   * Uses the ids that etcd computes from the token and the peer URLs. The caller must then keep old
   * members away, and give all members the same data.
   */
  public DataDirectories withExactIds() {
    return new DataDirectories(cluster, onlyMember, dataRoot, walRoot, firstIndex, Ids.EXACT);
  }

  /**
   * Marks the token as a person's choice. If it is that of the source's cluster, the restore
   * repeats that cluster's ids, which needs {@linkplain FullRestore#accepting consent}.
   */
  public DataDirectories withNamedToken() {
    return new DataDirectories(
        cluster, onlyMember, dataRoot, walRoot, firstIndex, Ids.NEW_UNLESS_TOKEN_REPEATS);
  }

  Ids ids() {
    return ids;
  }

  /** Returns whether other members of the cluster need a restore of their own. */
  boolean leavesOutMembers() {
    return onlyMember.isPresent() && cluster.members().size() > 1;
  }

  /** Returns the members and the token as they were given. The restored ids are usually others. */
  public ClusterSpec cluster() {
    return cluster;
  }

  /** Returns the data directories by member name, in the cluster's order. */
  public Map<String, Path> dataDirectories() {
    return byMember(dataRoot);
  }

  /** Returns the logs' directories by member name; none if the logs are in the data directories. */
  public Map<String, Path> walDirectories() {
    return walRoot.map(this::byMember).orElse(Map.of());
  }

  private Map<String, Path> byMember(Path root) {
    if (onlyMember.isPresent()) {
      return Map.of(onlyMember.get(), root);
    }
    return cluster.members().stream()
        .map(MemberSpec::name)
        .collect(ImmutableMap.toImmutableMap(name -> name, root::resolve));
  }

  @Override
  public boolean isFree() throws IOException {
    for (Path directory : paths()) {
      if (!MemberDirectorySink.isFree(directory)) {
        return false;
      }
    }
    return true;
  }

  @Override
  void requireFree() throws IOException {
    for (Path path : paths()) {
      RootFiles.requireNoForeignLink(path);
    }
    MemberDirectorySink.requireFree(dataDirectories(), walDirectories());
  }

  @Override
  List<Path> paths() {
    return Stream.concat(dataDirectories().values().stream(), walDirectories().values().stream())
        .toList();
  }

  @Override
  RevisionSink open(StoreImportOptions rules) throws IOException {
    return open(rules, cluster::token);
  }

  /** Opens a sink that asks for the cluster's token at its commit. */
  RevisionSink open(StoreImportOptions rules, Supplier<String> token) throws IOException {
    if (!SharedTargetSink.isNeededFor(paths())) {
      return open(dataDirectories(), walDirectories(), rules, token);
    }
    requireFree();
    return SharedTargetSink.open(
        directories -> {
          Map<String, Path> data = new LinkedHashMap<>();
          Map<String, Path> logs = new LinkedHashMap<>();
          for (Map.Entry<String, Path> member : dataDirectories().entrySet()) {
            Optional<Path> wal = Optional.ofNullable(walDirectories().get(member.getKey()));
            SharedDirectory directory = SharedDirectory.ofEtcd(member.getValue(), wal);
            directories.add(directory);
            data.put(member.getKey(), directory.begin());
            wal.ifPresent(any -> logs.put(member.getKey(), directory.builtWal()));
          }
          return open(data, logs, rules, token);
        });
  }

  private RevisionSink open(
      Map<String, Path> data,
      Map<String, Path> logs,
      StoreImportOptions rules,
      Supplier<String> token)
      throws IOException {
    return new MemberDirectorySink(cluster, data, logs, rules)
        .startingAt(firstIndex)
        .withLateToken(token);
  }
}
