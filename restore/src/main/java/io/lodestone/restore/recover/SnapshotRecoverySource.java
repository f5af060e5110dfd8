package io.lodestone.restore.recover;

import io.lodestone.api.LodestoneException;
import io.lodestone.etcdfile.db.EtcdDatabase;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.restore.RecordedMembers;
import io.lodestone.restore.Restore;
import io.lodestone.restore.RestoreSource;
import io.lodestone.restore.archive.SnapshotArchive;
import io.lodestone.restore.archive.UnpackedSnapshot;
import io.lodestone.restore.member.PointData;
import io.lodestone.restore.plan.RecoveryPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.util.Optional;

/** A snapshot, as the source of a recovery. It is unpacked once. Confined to one thread. */
final class SnapshotRecoverySource extends RecoverySource {
  private final SnapshotArchive archive;
  private Optional<UnpackedSnapshot> unpacked = Optional.empty();

  SnapshotRecoverySource(SnapshotArchive archive) {
    this.archive = archive;
  }

  private UnpackedSnapshot unpacked() throws IOException {
    if (unpacked.isEmpty()) {
      unpacked = Optional.of(archive.unpack());
    }
    return unpacked.get();
  }

  @Override
  Offer offer(RecoveryTarget target) throws IOException {
    requireNoTime(target, archive.name());
    try (EtcdDatabase database = EtcdDatabase.open(unpacked().file(), archive.name())) {
      long newest = database.revision();
      long revision = target.revision().orElse(newest);
      long oldest = Math.max(1, database.compaction().scheduled());
      if (revision < oldest || revision > newest) {
        throw new LodestoneException(
            archive.name() + " does not have revision " + revision,
            "choose one from " + oldest + " to " + newest);
      }
      Instant at = unpacked().time().at();
      return new Offer(
          new RecoveryPlan.Point(
              archive.name(), Optional.empty(), revision, at, newest - revision, at),
          newest);
    }
  }

  @Override
  boolean isSourceOf(RecoveryPlan.Point point) {
    return point.source().equals(archive.name());
  }

  @Override
  RecordedMembers members(RecoveryPlan.Point point) throws IOException, InterruptedException {
    return data(point).restore().recordedMembers();
  }

  @Override
  long estimateDatabaseBytes(RecoveryPlan.Point point) throws IOException {
    return Files.size(unpacked().file());
  }

  @Override
  PointData data(RecoveryPlan.Point point) throws IOException {
    return PointData.in(Restore.from(RestoreSource.unpacked(unpacked())), point);
  }

  @Override
  public void close() throws IOException {
    if (unpacked.isPresent()) {
      unpacked.get().close();
    }
  }
}
