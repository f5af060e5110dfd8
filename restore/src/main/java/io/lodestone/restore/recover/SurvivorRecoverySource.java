package io.lodestone.restore.recover;

import io.lodestone.api.ClusterId;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.restore.RecordedMembers;
import io.lodestone.restore.member.MemberData;
import io.lodestone.restore.member.MemberExport;
import io.lodestone.restore.member.PointData;
import io.lodestone.restore.peers.PeerStatus;
import io.lodestone.restore.plan.RecoveryListener;
import io.lodestone.restore.plan.RecoveryPlan;
import io.lodestone.restore.recover.RecoveryHosts.Host;
import io.lodestone.restore.remedy.RecoveryRemedy;
import io.lodestone.restore.state.StateDirectory;
import io.lodestone.revisions.StreamItem.AuthState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;

/**
 * The member with the newest Raft log, as the source of a recovery; or for an undo, the newest of
 * the data that a recovery has put aside. Confined to one thread.
 */
final class SurvivorRecoverySource extends RecoverySource {
  private static final String SURVIVOR = "the surviving member on ";
  private static final String OLD_DATA = "the old data on ";

  private final Optional<RecoverySource> backup;
  private final Optional<RecoveryPlan> before;
  private Optional<Surveyor> attached = Optional.empty();
  private RecordedMembers members = new RecordedMembers(List.of(), true);
  private boolean backupFailed;
  private RecoveryListener listener = new RecoveryListener() {};

  /** Reports that none of the machines has data. */
  static final class NoDataException extends LodestoneException {
    private static final long serialVersionUID = 1L;

    NoDataException() {
      super("no member's data has survived here", "specify a backup, or a machine that has data");
      remediedBy(RecoveryRemedy.NAME_HOSTS);
    }
  }

  private record Candidate(Host host, MemberData data) {}

  SurvivorRecoverySource(Optional<RecoverySource> backup) {
    this(backup, Optional.empty());
  }

  private SurvivorRecoverySource(Optional<RecoverySource> backup, Optional<RecoveryPlan> before) {
    this.backup = backup;
    this.before = before;
  }

  /** Returns the source of the data from before a recovery. */
  static SurvivorRecoverySource before(RecoveryPlan undone, RecoverySource backup) {
    return new SurvivorRecoverySource(Optional.of(backup), Optional.of(undone));
  }

  @Override
  void reportTo(RecoveryListener told) {
    listener = told;
    backup.ifPresent(source -> source.reportTo(told));
  }

  @Override
  List<KeptFile> files(String host, Instant at) {
    return fromBackup(source -> source.files(host, before.isPresent() ? at : Instant.MAX));
  }

  @Override
  List<String> hostsWithFiles() {
    return fromBackup(RecoverySource::hostsWithFiles);
  }

  @Override
  List<String> clusterNames() {
    return fromBackup(RecoverySource::clusterNames);
  }

  /** Until a member's data are read, only the backup tells this cluster's units from others. */
  @Override
  List<String> clusterUrls(Optional<RecoveryPlan.Point> point)
      throws IOException, InterruptedException {
    return point.isPresent()
        ? super.clusterUrls(point)
        : fromBackup(source -> source.clusterUrls(point));
  }

  private interface Lookup<T, X extends Exception> {
    List<T> in(RecoverySource source) throws IOException, X;
  }

  private <T, X extends Exception> List<T> fromBackup(Lookup<T, X> lookup) throws X {
    try {
      return backup.isEmpty() || backupFailed ? List.of() : lookup.in(backup.get());
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      backupFailed = true;
      listener.warning("continuing without the backup's files: " + e.getMessage());
      return List.of();
    }
  }

  @Override
  Optional<RecoveryHistory> history() {
    return backup.filter(any -> !backupFailed).flatMap(RecoverySource::history);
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
  void attach(Surveyor surveyor) {
    attached = Optional.of(surveyor);
  }

  private String name() {
    return before.isPresent() ? OLD_DATA : SURVIVOR;
  }

  @Override
  Offer offer(RecoveryTarget target) throws IOException, InterruptedException {
    requireNoTime(target, "a member");
    Host newest = newest(candidates()).host();
    listener.planning("reading " + name() + newest.name());
    MemberExport export = newest.steps().export(before);
    members = export.recorded();
    long revision = Math.min(export.revision(), target.revision().orElse(Long.MAX_VALUE));
    return new Offer(
        new RecoveryPlan.Point(
            name() + newest.name(),
            Optional.empty(),
            revision,
            export.stateAt(),
            export.revision() - revision,
            export.stateAt()),
        export.revision());
  }

  /** Returns the id of the cluster whose data {@link #offer} takes. */
  ClusterId clusterId() throws IOException, InterruptedException {
    return newest(candidates()).data().clusterId();
  }

  private List<Candidate> candidates() throws IOException, InterruptedException {
    List<Candidate> candidates = new ArrayList<>();
    for (Host host : attached.orElseThrow().find(Instant.MAX).keySet()) {
      if (before.isEmpty()
          && host.steps().findRunning(List.of()).stream()
              .anyMatch(own -> own.state() == PeerStatus.State.HAS_LEADER)) {
        throw new LodestoneException(
            "the member on "
                + host.name()
                + " has a quorum, so there is nothing to recover from its data",
            "specify a backup to restore; or, to reset a forgotten password, stop etcd on all machines first");
      }
      host.steps()
          .inspect(before)
          .filter(
              data ->
                  before.stream()
                      .noneMatch(plan -> plan.cluster().clusterId().equals(data.clusterId())))
          .ifPresent(data -> candidates.add(new Candidate(host, data)));
    }
    return candidates;
  }

  /**
   * As in an election, the last term counts before the length of the log. But terms begin again
   * with each recovery, and a machine that has missed one has the log of an earlier cluster. So the
   * cluster with the highest revision is chosen first.
   */
  private static Candidate newest(List<Candidate> candidates) {
    Comparator<Candidate> byLog =
        Comparator.comparing((Candidate one) -> one.data().logEnd().term())
            .thenComparing(one -> one.data().logEnd().index());
    ClusterId clusterId =
        candidates.stream()
            .max(
                Comparator.comparing((Candidate one) -> one.data().revision()).thenComparing(byLog))
            .orElseThrow(NoDataException::new)
            .data()
            .clusterId();
    return candidates.stream()
        .filter(one -> one.data().clusterId().equals(clusterId))
        .max(byLog)
        .orElseThrow();
  }

  @Override
  boolean isSourceOf(RecoveryPlan.Point point) {
    return point.source().startsWith(name());
  }

  @Override
  RecordedMembers members(RecoveryPlan.Point point) {
    return members;
  }

  /** The export stays on its machine, also for a run that continues this one. */
  @Override
  long estimateDatabaseBytes(RecoveryPlan.Point point) throws IOException {
    return ownerOf(point).steps().exportedBytes();
  }

  @Override
  PointData data(RecoveryPlan.Point point) throws IOException {
    return PointData.inFile(attached.orElseThrow().hosts().fetchExport(ownerOf(point)), point);
  }

  /** Asks the machine, which spares a copy of its export. */
  @Override
  boolean requiresLogin(RecoveryPlan.Point point, Environment environment) throws IOException {
    return ownerOf(point).steps().storedAuth(before).filter(AuthState::enabled).isPresent();
  }

  private Host ownerOf(RecoveryPlan.Point point) {
    return attached.orElseThrow().hosts().all().stream()
        .filter(host -> point.source().equals(name() + host.name()))
        .findFirst()
        .orElseThrow(
            () ->
                new LodestoneException(
                        "the recovery in progress reads " + point.source(), "include that machine")
                    .remediedBy(RecoveryRemedy.NAME_HOSTS));
  }

  @Override
  Optional<String> fileForOthers() {
    return before.isPresent()
        ? Optional.empty()
        : Optional.of(StateDirectory.PATH + "/" + StateDirectory.EXPORTED);
  }
}
