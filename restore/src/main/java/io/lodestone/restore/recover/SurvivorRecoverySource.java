package io.lodestone.restore.recover;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.RecoveryTarget;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.restore.RecordedMembers;
import io.lodestone.restore.Restore;
import io.lodestone.restore.RestoreSource;
import io.lodestone.restore.remedy.RecoveryRemedy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongPredicate;

/** The member with the newest Raft log, as the source of a recovery. Confined to one thread. */
final class SurvivorRecoverySource extends RecoverySource {
  private static final String NAME = "the surviving member on ";

  private Optional<RecoveryHosts> attached = Optional.empty();
  private RecordedMembers members = new RecordedMembers(List.of(), true);

  private final Optional<RecoverySource> backup;
  private boolean backupFailed;
  private RecoveryListener listener = new RecoveryListener() {};

  SurvivorRecoverySource(Optional<RecoverySource> backup) {
    this.backup = backup;
  }

  @Override
  void reportTo(RecoveryListener told) {
    listener = told;
    backup.ifPresent(source -> source.reportTo(told));
  }

  @Override
  List<KeptFile> files(String host, Instant at) {
    try {
      return backup.isEmpty() || backupFailed ? List.of() : backup.get().files(host, Instant.MAX);
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      backupFailed = true;
      listener.warning("continuing without the backup's files: " + e.getMessage());
      return List.of();
    }
  }

  @Override
  long backedUpSince(Instant time, LongPredicate clusterId) throws IOException {
    return backup.isEmpty() ? 0 : backup.get().backedUpSince(time, clusterId);
  }

  @Override
  public void close() throws IOException {
    if (backup.isPresent()) {
      backup.get().close();
    }
  }

  @Override
  void attach(RecoveryHosts hosts) {
    attached = Optional.of(hosts);
  }

  @Override
  Offer offer(RecoveryTarget target) throws IOException, InterruptedException {
    requireNoTime(target, "a member");
    RecoveryHosts.Host newest = newest(attached.orElseThrow());
    RecoveryHost.Export export = newest.steps().export();
    members = export.recorded();
    long revision = Math.min(export.revision(), target.revision().orElse(Long.MAX_VALUE));
    return new Offer(
        new RecoveryPlan.Point(
            NAME + newest.name(),
            Optional.empty(),
            revision,
            export.stateAt(),
            export.revision() - revision,
            export.stateAt()),
        export.revision());
  }

  /** As in an election, the last term counts before the length of the log. */
  private RecoveryHosts.Host newest(RecoveryHosts hosts) throws IOException, InterruptedException {
    NavigableMap<RecoveryHost.LogEnd, RecoveryHosts.Host> byLog =
        new TreeMap<>(
            Comparator.comparing(RecoveryHost.LogEnd::term)
                .thenComparing(RecoveryHost.LogEnd::index));
    for (RecoveryHosts.Host host : hosts.survey(this, Instant.MAX).keySet()) {
      if (host.steps().findRunning(List.of()).stream()
          .anyMatch(own -> own.state() == PeerStatus.State.HAS_LEADER)) {
        throw new LodestoneException(
            "the member on "
                + host.name()
                + " has a quorum, so there is nothing to recover from its data",
            "specify a backup to restore");
      }
      host.steps().logEnd().ifPresent(end -> byLog.putIfAbsent(end, host));
    }
    if (byLog.isEmpty()) {
      throw new LodestoneException(
              "no member's data has survived here", "specify a backup, or a machine that has data")
          .remediedBy(RecoveryRemedy.NAME_HOSTS);
    }
    return byLog.lastEntry().getValue();
  }

  @Override
  boolean isSourceOf(RecoveryPlan.Point point) {
    return point.source().startsWith(NAME);
  }

  @Override
  RecordedMembers members(RecoveryPlan.Point point) {
    return members;
  }

  /** The export stays on its machine, also for a run that continues this one. */
  @Override
  Restore restore(RecoveryPlan.Point point) throws IOException {
    RecoveryHosts hosts = attached.orElseThrow();
    RecoveryHosts.Host owner =
        hosts.all().stream()
            .filter(host -> point.source().equals(NAME + host.name()))
            .findFirst()
            .orElseThrow(
                () ->
                    new LodestoneException(
                            "the recovery in progress reads " + point.source(),
                            "include that machine")
                        .remediedBy(RecoveryRemedy.NAME_HOSTS));
    return Restore.from(RestoreSource.snapshotFile(hosts.fetchExport(owner))).at(point.revision());
  }

  @Override
  Optional<String> fileForOthers() {
    return Optional.of(StateDirectory.PATH + "/" + StateDirectory.EXPORTED);
  }
}
