package io.lodestone.restore.member;

import io.lodestone.kubernetes.codec.ValueSample;
import io.lodestone.kubernetes.codec.ValueSampler;
import io.lodestone.restore.Restore;
import io.lodestone.restore.RestoreListener;
import io.lodestone.restore.RestoreSource;
import io.lodestone.restore.plan.RecoveryPlan;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.AuthState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Says where the data of a plan's point are read. Opens nothing. Immutable.
 *
 * @param snapshot present if they are in this file of the recovery's own
 */
public record PointData(RecoveryPlan.Point point, Optional<Path> snapshot, Restore restore) {
  public static PointData in(Restore source, RecoveryPlan.Point point) {
    return new PointData(point, Optional.empty(), cut(source, point));
  }

  public static PointData inFile(Path snapshot, RecoveryPlan.Point point) {
    return new PointData(point, Optional.of(snapshot), cut(from(snapshot), point));
  }

  /** The sender has ended the leases already, which can take revisions after the point. */
  public static PointData received(Path snapshot, RecoveryPlan.Point point) {
    return point.endsLeases()
        ? new PointData(point, Optional.of(snapshot), from(snapshot))
        : inFile(snapshot, point);
  }

  private static Restore from(Path snapshot) {
    return Restore.from(RestoreSource.snapshotFile(snapshot));
  }

  private static Restore cut(Restore source, RecoveryPlan.Point point) {
    return (point.endsLeases() ? source : source.exactly()).at(point.revision());
  }

  public PointData reportingTo(RestoreListener listener) {
    return new PointData(point, snapshot, restore.reportingTo(listener));
  }

  public AuthState readAuthState() throws IOException, InterruptedException {
    try (RevisionStream base = restore.openForNewCluster()) {
      for (StreamItem item = base.next();
          item instanceof StreamItem.BaseStart || item instanceof StreamItem.SideState;
          item = base.next()) {
        if (item instanceof AuthState own) {
          return own;
        }
      }
    }
    return AuthState.INITIAL;
  }

  /** Reads all of the data, to find out how Kubernetes has encrypted them. */
  public List<ValueSample> sampleValues() throws IOException, InterruptedException {
    ValueSampler sampler = new ValueSampler();
    try (RevisionStream rows = restore.exactly().openForNewCluster()) {
      for (StreamItem item = rows.next(); !(item instanceof StreamItem.End); item = rows.next()) {
        if (item instanceof StreamItem.BaseStart) {
          sampler = new ValueSampler();
        } else if (item instanceof RevisionRecord row && row.tombstone()) {
          sampler.delete(row.key());
        } else if (item instanceof RevisionRecord row && !row.key().isEmpty()) {
          sampler.put(row.key(), row.keyValue().getValue());
        }
      }
    }
    return sampler.samples();
  }
}
