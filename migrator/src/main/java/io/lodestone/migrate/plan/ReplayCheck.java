package io.lodestone.migrate.plan;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.client.CompactionProbe;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.FollowOptions;
import io.lodestone.client.UnavailableException;
import io.lodestone.client.follow.ClusterSnapshotSource;
import io.lodestone.etcdfile.db.SnapshotFileSource;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.migrate.PreflightCheck;
import io.lodestone.migrate.PreflightCheck.Verdict;
import io.lodestone.migrate.lockstep.HistorySynthesisCheck;
import io.lodestone.migrate.lockstep.HistorySynthesisCost;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.files.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;

/** Checks whether the source's history can be written to a running destination. Immutable. */
record ReplayCheck(EtcdConnection source, EtcdConnection destination, MigrationOptions options) {

  /**
   * Plans the replay from a snapshot of the source, as the run will.
   *
   * @param scratch a directory with room for the snapshot
   */
  PreflightCheck ofFirstRun(Path scratch) throws IOException, InterruptedException {
    PreflightCheck cost = ReplayCostCheck.of(estimateCost(), false);
    if (cost.verdict() == Verdict.PROBLEM) {
      return cost;
    }
    try (ScratchDirectory work = ScratchDirectory.create(scratch, "migrate-plan");
        RevisionStream base =
            new ClusterSnapshotSource(
                    source,
                    SnapshotFileSource::new,
                    FollowOptions.in(work.path()),
                    Clock.systemUTC())
                .openAtBase(Reason.INITIAL)) {
      HistorySynthesisCheck.require(base, destination, options.settings().timeout());
      return cost;
    } catch (LodestoneException e) {
      if (UnavailableException.isAbsence(e)) {
        throw e;
      }
      // The operator answers a long replay with a seed, which also avoids this problem.
      return PreflightCheck.problem(
          cost.verdict() == Verdict.FINE ? "destination" : cost.name(), e);
    }
  }

  PreflightCheck ofResumedRun() throws InterruptedException {
    return ReplayCostCheck.of(estimateCost(), true);
  }

  /**
   * Revisions after the compact revision are replayed in order; earlier ones are synthesized so
   * that each key gets its version.
   */
  private HistorySynthesisCost estimateCost() throws InterruptedException {
    long reached = destination.revision();
    long compacted = new CompactionProbe(source).compactRevision();
    RangeResponse keys = RunningDestinationCheck.count(source);
    long head = keys.getHeader().getRevision();
    long transactions = Math.max(0, head - reached);
    long repeated = Math.max(0, head - Math.max(compacted, reached));
    long ordered = Math.min(transactions, repeated + 2 * keys.getCount());
    return new HistorySynthesisCost(ordered, transactions - ordered);
  }
}
