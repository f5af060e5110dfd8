package io.lodestone.restore;

import io.lodestone.api.ClusterId;
import io.lodestone.api.Consent;
import io.lodestone.api.Harm;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.etcdfile.member.ClusterSpec;
import io.lodestone.revisions.RevisionSink;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StoreImportOptions;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.MemberState;
import io.lodestone.revisions.StreamItem.SideState;
import io.lodestone.revisions.digest.StateDigest;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Chooses the ids of a restored cluster and its members, by extending the cluster's token. etcd
 * refuses a peer with another cluster id, and compares nothing else.
 *
 * <p>If one restore writes all members, the extension is random. A member that is restored alone
 * gets a {@link StateDigest} of its data, the ids of the source's members, and the number of its
 * {@link MemberRound}. So members with different data cannot talk to each other, and neither can
 * the members of the source. One-shot, and confined to one thread.
 */
@NullMarked
final class ClusterIdentity {
  private final DataDirectories target;
  private final StoreImportOptions rules;
  private final Optional<MemberRound> round;
  private final Consent consent;
  private final Set<Long> sourceMembers = new TreeSet<>();
  private long sourceCluster;
  private StateDigest state = new StateDigest();
  private boolean compared;
  private boolean repeatsSource;
  private ClusterSpec cluster;

  ClusterIdentity(
      DataDirectories target,
      StoreImportOptions rules,
      Optional<MemberRound> round,
      Consent consent) {
    this.target = target;
    this.rules = rules;
    this.round = round;
    this.consent = consent;
    this.cluster = target.cluster();
  }

  /** Returns the cluster's id, once the sink is committed. */
  ClusterId clusterId() {
    return cluster.clusterId();
  }

  /** Opens the target. Its commit chooses the ids. */
  RevisionSink open() throws IOException {
    RevisionSink directories = target.open(rules, () -> cluster.token());
    return new RevisionSink() {
      @Override
      public void accept(StreamItem item) throws IOException, InterruptedException {
        observe(item);
        directories.accept(item);
      }

      @Override
      public long commit() throws IOException, InterruptedException {
        if (target.ids() != DataDirectories.Ids.EXACT && !repeatsSource) {
          cluster = new ClusterSpec(cluster.token() + "-" + extension(), cluster.members());
        }
        round.ifPresent(peers -> peers.requireSameCluster(cluster.clusterId()));
        return directories.commit();
      }

      @Override
      public void close() throws IOException {
        directories.close();
      }
    };
  }

  private void observe(StreamItem item) {
    if (item instanceof BaseStart base) {
      state = new StateDigest();
      sourceCluster = base.origin().clusterId();
      sourceMembers.clear();
    } else if (item instanceof MemberState row) {
      sourceMembers.add(row.member().getID());
    } else if (!compared && !(item instanceof SideState)) {
      compared = true; // A base lists its members before its first row.
      compareWithSource();
    }
    if (target.leavesOutMembers()) {
      state.add(item);
    }
  }

  private void compareWithSource() {
    Optional<Harm> harm = oldMembers(target, sourceCluster, sourceMembers);
    repeatsSource = harm.isPresent();
    consent.require(harm.stream().toList());
  }

  /** Reads the source's members from the beginning of a base, and compares their ids. */
  static Optional<Harm> oldMembers(DataDirectories target, RevisionStream base)
      throws IOException, InterruptedException {
    long sourceCluster = 0;
    Set<Long> sourceMembers = new TreeSet<>();
    for (StreamItem item = base.next();
        item instanceof BaseStart || item instanceof SideState;
        item = base.next()) {
      if (item instanceof BaseStart start) {
        sourceCluster = start.origin().clusterId();
        sourceMembers.clear();
      } else if (item instanceof MemberState row) {
        sourceMembers.add(row.member().getID());
      }
    }
    return oldMembers(target, sourceCluster, sourceMembers);
  }

  /** Whoever names the token of the source's cluster asks for that cluster's ids. */
  private static Optional<Harm> oldMembers(
      DataDirectories target, long sourceCluster, Set<Long> sourceMembers) {
    ClusterSpec cluster = target.cluster();
    Set<Long> members =
        cluster.membersById().stream().map(Member::getID).collect(Collectors.toSet());
    if (target.ids() != DataDirectories.Ids.NEW_UNLESS_TOKEN_REPEATS
        || (cluster.clusterId().value() != sourceCluster && !members.equals(sourceMembers))) {
      return Optional.empty();
    }
    return Optional.of(
        new Harm(
            Harm.Kind.OLD_MEMBERS,
            "this token repeats the id of the old cluster, "
                + cluster.clusterId()
                + ", so an old member, or one that is restored with other data, could join"
                + " the new cluster and give different answers",
            "leave out the token, or choose another"));
  }

  private String extension() {
    if (!target.leavesOutMembers()) {
      return UUID.randomUUID().toString();
    }
    return state.finish(rules) + sourceMembers + round.map(MemberRound::number).orElse(0L);
  }
}
