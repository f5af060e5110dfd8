package io.lodestone.restore;

import io.lodestone.api.ClusterId;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.lineage.UsedRevisions;
import io.lodestone.repository.notes.ClusterStart;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.revisions.StreamItem.Complete;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * The restores that write the members of one new cluster one by one, from a repository. Each
 * records a {@link ClusterStart}. Later members take the point, the end of the log and the start
 * revision of the earlier ones. A member that the latest round already has begins the next round,
 * whose cluster gets other ids.
 *
 * <p>The records are a convenience. Without them, {@link ClusterIdentity} still keeps members with
 * different data apart. Immutable.
 *
 * @param end the mark up to which the lineage is read; empty if its end is unknown
 * @param endsAllLeases whether the lineage had been replaced when the round began
 * @param peers the records of the members that this one joins
 */
@NullMarked
record MemberRound(
    DataDirectories target,
    long number,
    String lineage,
    long revision,
    long startRevision,
    Optional<Complete> end,
    boolean endsAllLeases,
    List<ClusterStart> peers) {
  /** How long the newest point of an earlier member counts as the newest for the next one. */
  private static final Duration RECENT = Duration.ofMinutes(15);

  MemberRound {
    peers = List.copyOf(peers);
  }

  /** Returns a restore that reads from the same repository what all members of this round read. */
  Restore pin(Restore restore) {
    BackupRepository named =
        ((BackupRepository) restore.source()).withLineage(lineage).endingAllLeases(endsAllLeases);
    return restore.withSource(end.map(named::endingWith).orElse(named)).at(revision);
  }

  /** Fails if a member of this cluster could not join the peers. */
  void requireSameCluster(ClusterId clusterId) {
    Optional<String> id = Optional.of(clusterId.toString());
    if (!peers.isEmpty() && peers.stream().noneMatch(peer -> peer.cluster().equals(id))) {
      throw new LodestoneException(
          member(target) + " would start with other data than " + names(peers),
          "use the same options for all members; to start over, restore every member with a new"
              + " cluster token");
    }
  }

  ClusterStart toRecord(ClusterId clusterId, Instant now) {
    return new ClusterStart(
        lineage,
        revision,
        startRevision,
        Optional.of(clusterId.toString()),
        List.of(member(target)),
        Optional.of(
            new ClusterStart.Round(
                spec(target),
                number,
                now,
                end,
                endsAllLeases ? Optional.of(true) : Optional.empty())));
  }

  private static String spec(DataDirectories target) {
    return target.cluster().clusterId().toString();
  }

  private static String member(DataDirectories target) {
    return target.dataDirectories().keySet().iterator().next();
  }

  private static String names(List<ClusterStart> starts) {
    return starts.stream()
        .flatMap(start -> start.members().stream())
        .distinct()
        .sorted()
        .collect(Collectors.joining(", "));
  }

  /**
   * Decides whether a member joins the latest round or begins the next.
   *
   * @param point what {@code asked} means now
   * @param endsAllLeases what a new round would do
   */
  record Choice(
      DataDirectories target,
      RevisionBump bump,
      RecoveryTarget asked,
      BackupPoint point,
      boolean endsAllLeases,
      UsedRevisions used,
      Instant now,
      Consumer<String> warnings) {
    MemberRound choose() {
      List<ClusterStart> latest = latestRound();
      if (latest.isEmpty() || latest.stream().anyMatch(this::hasMember)) {
        return next(latest);
      }
      ClusterStart peer = latest.stream().filter(this::isAtPoint).findFirst().orElse(latest.get(0));
      boolean recent = latest.stream().anyMatch(this::isRecent);
      if (isPassed(peer, latest.size())) {
        return next(latest);
      }
      if (isAtPoint(peer)) {
        // The users of an old record may no longer be the newest.
        return join(
            peer, recent || asked.revision().isPresent() ? round(peer).end() : end(), latest);
      }
      if (recent && isInLineage(peer) && asked.equals(RecoveryTarget.NEWEST) && wasNewest(peer)) {
        warnings.accept(
            member(target)
                + " gets revision "
                + peer.revision()
                + ", like "
                + names(latest)
                + "; for the newest, restore this member again, and then the others");
        return join(peer, round(peer).end(), latest);
      }
      if (asked.revision().isPresent() || !(recent || isInLineage(peer))) {
        return next(latest);
      }
      throw new OtherPointException(names(latest), peer.lineage(), peer.revision(), point);
    }

    private List<ClusterStart> latestRound() {
      List<ClusterStart> all =
          used.starts().stream()
              .filter(
                  one -> one.round().filter(round -> round.spec().equals(spec(target))).isPresent())
              .sorted(Comparator.comparing(one -> round(one).at()))
              .toList();
      long latest = all.stream().mapToLong(one -> round(one).number()).max().orElse(0);
      return all.stream().filter(one -> round(one).number() == latest).toList();
    }

    private MemberRound next(List<ClusterStart> latest) {
      if (!latest.isEmpty()) {
        warnings.accept(
            member(target)
                + " begins a new cluster; it cannot join members that were restored before it");
      }
      return new MemberRound(
          target,
          latest.isEmpty() ? 1 : round(latest.get(0)).number() + 1,
          point.lineage().toString(),
          point.revision(),
          new StartRevision(point, used, warnings).forMember(bump),
          end(),
          endsAllLeases,
          List.of());
    }

    private MemberRound join(ClusterStart peer, Optional<Complete> end, List<ClusterStart> peers) {
      long start =
          bump.isAuto() ? peer.startRevision() : Math.addExact(peer.revision(), bump.revisions(0));
      return new MemberRound(
          target,
          round(peer).number(),
          peer.lineage(),
          peer.revision(),
          start,
          end,
          round(peer).endAllLeases().orElse(false),
          peers);
    }

    /**
     * Returns whether an automatic bump must start above the peer. If a majority is restored,
     * higher revisions in a later lineage can be its own.
     */
    private boolean isPassed(ClusterStart peer, int restored) {
      boolean mayRun = restored > target.cluster().members().size() / 2;
      long seen = point.revision() + point.leftOutRevisions();
      return bump.isAuto()
          && isInLineage(peer)
          && peer.startRevision() <= (mayRun ? seen : Math.max(seen, used.backedUp()));
    }

    private Optional<Complete> end() {
      return point.tail().map(tail -> new Complete(tail.revision(), tail.at()));
    }

    private boolean hasMember(ClusterStart start) {
      return start.members().contains(member(target));
    }

    private boolean isInLineage(ClusterStart start) {
      return start.lineage().equals(point.lineage().toString());
    }

    private boolean isAtPoint(ClusterStart start) {
      return isInLineage(start) && start.revision() == point.revision();
    }

    private boolean isRecent(ClusterStart start) {
      return Duration.between(round(start).at(), now).abs().compareTo(RECENT) <= 0;
    }

    private static boolean wasNewest(ClusterStart start) {
      return round(start).end().filter(end -> end.revision() == start.revision()).isPresent();
    }

    private static ClusterStart.Round round(ClusterStart start) {
      return start.round().orElseThrow();
    }
  }
}
