package io.lodestone.restore.recover;

import com.google.common.collect.Comparators;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.RedactedAddresses;
import io.lodestone.api.TruncatedDataException;
import io.lodestone.repository.ClusterStart;
import io.lodestone.repository.ConfiguredCluster;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.LineageChoiceException;
import io.lodestone.repository.LineageResolver;
import io.lodestone.repository.LogTail;
import io.lodestone.repository.MemberList;
import io.lodestone.repository.OptionalWrites;
import io.lodestone.repository.RecoveryMoment;
import io.lodestone.repository.RecoveryTarget;
import io.lodestone.repository.Repository;
import io.lodestone.repository.RepositorySource;
import io.lodestone.repository.Successor;
import io.lodestone.repository.files.FileSet;
import io.lodestone.repository.files.FileSets;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.objects.MissingObjectException;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.recovery.RecoveryRecords;
import io.lodestone.restore.BackupRepository;
import io.lodestone.restore.RecordedMembers;
import io.lodestone.restore.Restore;
import io.lodestone.restore.RestoreSource;
import io.lodestone.restore.machine.AgentFiles;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.End;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongPredicate;

/** A repository, as the source of a recovery. Confined to one thread. */
final class RepositoryRecoverySource extends RecoverySource {
  private final String address;
  private final Optional<ObjectStoreCredentials> credentials;
  private final ContentCipher keyset;
  private final Optional<ConfiguredCluster> cluster;
  private Optional<String> lineage;
  private Optional<Repository> opened = Optional.empty();
  private RecoveryListener listener = new RecoveryListener() {};

  RepositoryRecoverySource(
      String address,
      Optional<ObjectStoreCredentials> credentials,
      ContentCipher keyset,
      Optional<String> lineage,
      Optional<ConfiguredCluster> cluster) {
    this.cluster = cluster;
    this.address = address;
    this.credentials = credentials;
    this.keyset = keyset;
    this.lineage = lineage;
  }

  /** Takes the lineage of a moment that a person has chosen. */
  void choose(Lineage chosen) {
    lineage = Optional.of(chosen.toString());
  }

  @Override
  void reportTo(RecoveryListener told) {
    listener = told;
  }

  private Repository repository() throws IOException {
    if (opened.isEmpty()) {
      ObjectStore store = ObjectStores.open(address, credentials);
      try {
        opened =
            Optional.of(
                Repository.open(store, keyset).forCluster(cluster).warningTo(listener::warning));
      } finally {
        if (opened.isEmpty()) {
          store.close();
        }
      }
    }
    return opened.get();
  }

  private LineageResolver resolver() throws IOException {
    return repository().resolver(Clock.systemUTC()).naming(lineage);
  }

  @Override
  Offer offer(RecoveryTarget target) throws IOException, InterruptedException {
    RepositorySource chosen = resolver().toRestore(target);
    long revision = chosen.revision();
    Optional<LogTail> tail = repository().tail(chosen.lineage());
    Instant end = tail.map(LogTail::at).orElseGet(Instant::now);
    long lost = Math.max(0, tail.map(LogTail::revision).orElse(0L) - revision);
    Instant stateAt =
        target.time().isPresent() || lost == 0
            ? Comparators.min(target.time().orElse(end), end)
            : nextChange(chosen.lineage(), revision).orElse(end);
    long highest = Math.max(revision, chosen.usedRevisions().highest());
    return new Offer(
        new RecoveryPlan.Point(
            RedactedAddresses.address(address),
            Optional.of(chosen.lineage().toString()),
            revision,
            stateAt,
            lost,
            end),
        highest);
  }

  @Override
  Optional<RecoveryPlan.Point> newestPoint() throws IOException, InterruptedException {
    return Optional.of(offer(RecoveryTarget.NEWEST).point());
  }

  @Override
  RecoveryPlan.Point recount(RecoveryPlan.Point point) throws IOException {
    return repository()
        .tail(point.lineage().flatMap(Lineage::parse).orElseThrow())
        .filter(tail -> tail.revision() > point.revision() + point.lostRevisions())
        .map(
            tail ->
                new RecoveryPlan.Point(
                    point.source(),
                    point.lineage(),
                    point.revision(),
                    point.stateAt(),
                    tail.revision() - point.revision(),
                    tail.at()))
        .orElse(point);
  }

  /** When the revision after this one was captured; empty if that part of the log is damaged. */
  private Optional<Instant> nextChange(Lineage of, long revision)
      throws IOException, InterruptedException {
    try (RevisionStream changes = repository().source(of).openAfter(revision)) {
      for (StreamItem item = changes.next(); !(item instanceof End); item = changes.next()) {
        if (item instanceof Complete mark && mark.revision() > revision) {
          return Optional.of(mark.at());
        } else if (item instanceof BaseStart) {
          return timeOfBase(of, revision);
        }
      }
    } catch (CorruptDataException | TruncatedDataException | MissingObjectException e) {
      listener.warning("the log after revision " + revision + " is damaged: " + e.getMessage());
    }
    return timeOfBase(of, revision);
  }

  /** A revision that no log continues has the time of the first base that has it. */
  private Optional<Instant> timeOfBase(Lineage of, long revision) throws IOException {
    return repository().restorable(of).stream()
        .filter(range -> range.lastRevision() >= revision)
        .map(range -> range.lastRevision() == revision ? range.to() : range.from())
        .findFirst();
  }

  /** Machines may reach one repository by different addresses. */
  @Override
  boolean isSourceOf(RecoveryPlan.Point point) {
    if (point.lineage().isEmpty()) {
      return false;
    }
    if (lineage
        .map(name -> name.startsWith(LineageResolver.CLUSTER_PREFIX))
        .orElse(cluster.isPresent())) {
      return belongsToCluster(point.lineage().get());
    }
    return lineage.isEmpty() || lineage.equals(point.lineage());
  }

  private boolean belongsToCluster(String name) {
    try {
      return resolver().lineages().stream().anyMatch(one -> one.toString().equals(name));
    } catch (LineageChoiceException e) {
      return false; // The repository has no backup of this cluster.
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private BackupRepository backup(RecoveryPlan.Point point) {
    BackupRepository backup =
        RestoreSource.repository(address)
            .withKeyset(keyset)
            .withLineage(point.lineage().orElseThrow());
    return credentials.map(backup::withCredentials).orElse(backup);
  }

  @Override
  RecordedMembers members(RecoveryPlan.Point point) throws IOException, InterruptedException {
    return restore(point).recordedMembers();
  }

  @Override
  List<MemberList.Entry> laterMembers(RecoveryPlan.Point point) throws IOException {
    List<MemberList.Entry> members = new ArrayList<>();
    Set<Lineage> seen = new HashSet<>();
    Optional<Successor> next =
        repository().successor(point.lineage().flatMap(Lineage::parse).orElseThrow());
    while (next.isPresent() && seen.add(next.get().lineage())) {
      repository()
          .source(next.get().lineage())
          .notes()
          .newest(MemberList.SERIES, MemberList.class, 1)
          .forEach(list -> members.addAll(list.members()));
      next = repository().successor(next.get().lineage());
    }
    return members;
  }

  @Override
  Restore restore(RecoveryPlan.Point point) {
    return Restore.from(backup(point)).at(point.revision());
  }

  @Override
  List<RecoveryMoment> moments() throws IOException, InterruptedException {
    return resolver().moments();
  }

  @Override
  List<KeptFile> files(String host, Instant at) throws IOException {
    FileSets sets = repository().fileSets();
    try {
      Optional<FileSet> kept = sets.at(host, at);
      if (kept.isEmpty() && !sets.hosts().isEmpty()) {
        listener.warning(
            "the backup has no files from "
                + host
                + ", only from "
                + String.join(", ", sets.hosts()));
      }
      return kept.map(set -> withNewestAgent(set.files(), sets, host)).orElse(List.of());
    } catch (CorruptDataException | TruncatedDataException e) {
      listener.warning(
          "the backed-up files of "
              + host
              + " are damaged, so none are restored: "
              + e.getMessage());
      return List.of();
    }
  }

  private List<KeptFile> withNewestAgent(List<KeptFile> files, FileSets sets, String host) {
    try {
      return AgentFiles.updated(files, sets.at(host, Instant.MAX).orElseThrow().files());
    } catch (IOException | LodestoneException e) {
      listener.warning(
          "cannot read the newest files of "
              + host
              + ", so its agent is not restored: "
              + e.getMessage());
      return AgentFiles.without(files);
    }
  }

  @Override
  boolean hasFiles() throws IOException {
    return !repository().fileSets().hosts().isEmpty();
  }

  @Override
  long backedUpSince(Instant time, LongPredicate clusterId) throws IOException {
    long highest = 0;
    for (Lineage one : repository().lineages()) {
      if (clusterId.test(one.clusterId())) {
        highest =
            Math.max(
                highest,
                repository()
                    .tail(one)
                    .filter(tail -> tail.at().isAfter(time))
                    .map(LogTail::revision)
                    .orElse(0L));
      }
    }
    return highest;
  }

  @Override
  void recordStart(RecoveryPlan plan) {
    Lineage restored = plan.point().lineage().flatMap(Lineage::parse).orElseThrow();
    ClusterStart start = new ClusterStart(restored, plan.point().revision(), plan.newRevision());
    OptionalWrites.tryWrite(
        "the revision bump",
        listener::warning,
        () -> repository().source(restored).recordStart(start, listener::warning));
  }

  @Override
  Optional<RecoveryRecords> records() throws IOException {
    return Optional.of(repository().recoveries());
  }

  @Override
  public void close() {
    opened.ifPresent(Repository::close);
  }
}
