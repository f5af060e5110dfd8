package io.lodestone.restore.recover;

import com.google.common.collect.Comparators;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.Harm;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.RedactedAddresses;
import io.lodestone.api.TruncatedDataException;
import io.lodestone.client.HostLookup;
import io.lodestone.etcdfile.member.BackendQuota;
import io.lodestone.repository.LineageChoiceException;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.contents.BackupContents;
import io.lodestone.repository.files.FileSet;
import io.lodestone.repository.files.FileSets;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.lineage.LaterLineages;
import io.lodestone.repository.lineage.Successions;
import io.lodestone.repository.notes.ConfiguredCluster;
import io.lodestone.repository.notes.MemberList;
import io.lodestone.repository.notes.OwnerRecords;
import io.lodestone.repository.notes.V2Note;
import io.lodestone.repository.objects.MissingObjectException;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.objects.UnreachableStoreException;
import io.lodestone.repository.point.LogTail;
import io.lodestone.repository.point.RestoreSize;
import io.lodestone.repository.recovery.RecoveryRecords;
import io.lodestone.repository.resolve.LineageResolver;
import io.lodestone.repository.resolve.RecoveryMoment;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.state.SeenEntries;
import io.lodestone.repository.state.SeenEntry;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupRollback;
import io.lodestone.repository.verdict.RollbackCheck;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.repository.write.TakeoverTimeout;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.repository.write.Writers;
import io.lodestone.restore.BackupRepository;
import io.lodestone.restore.ChangeTimes;
import io.lodestone.restore.RecordedMembers;
import io.lodestone.restore.Restore;
import io.lodestone.restore.RestoreSource;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.kept.AgentFiles;
import io.lodestone.restore.machine.kubeadm.DeletedNodes;
import io.lodestone.restore.member.PointData;
import io.lodestone.restore.plan.RecoveryListener;
import io.lodestone.restore.plan.RecoveryPlan;
import io.lodestone.restore.users.UserChanges;
import io.lodestone.restore.users.UserHistory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A repository, as the source of a recovery. Confined to one thread. */
public final class RepositoryRecoverySource extends RecoverySource {
  /** Where a repository is, and whose lineages count. */
  record Location(
      String address,
      Optional<ObjectStoreCredentials> credentials,
      ContentCipher keyset,
      Optional<ConfiguredCluster> cluster) {}

  private record FileRequest(String host, Instant at) {}

  private final Location location;
  private final Supplier<ObjectStore> stores;
  private final Clock clock;
  private final RecoveryHistory history;
  private final Map<FileRequest, List<KeptFile>> keptFiles = new HashMap<>();
  private final Set<String> withoutFiles = new HashSet<>();
  private Optional<String> lineage;
  private Optional<Repository> opened = Optional.empty();
  private RecoveryListener listener = new RecoveryListener() {};

  /**
   * @param stores opens the store at that location
   */
  RepositoryRecoverySource(
      Location location, Supplier<ObjectStore> stores, Optional<String> lineage, Clock clock) {
    this.location = location;
    this.stores = stores;
    this.lineage = lineage;
    this.clock = clock;
    this.history = new RecoveryHistory(this, text -> listener.warning(text));
  }

  /** Takes the lineage of a moment that a person has chosen. */
  void choose(Lineage chosen) {
    lineage = Optional.of(chosen.toString());
  }

  @Override
  public void reportTo(RecoveryListener told) {
    listener = told;
  }

  /**
   * Returns whether the cluster has ever been backed up here. Fails if the store cannot be read.
   */
  public boolean hasBackup() throws IOException {
    if (opened.isEmpty()) {
      try (ObjectStore store = stores.get()) {
        if (!Repository.exists(store)) {
          return false;
        }
      }
    }
    List<Lineage> own;
    try {
      own = resolver().lineages();
    } catch (LineageChoiceException e) {
      return false; // All lineages are recorded as those of other clusters.
    }
    return !own.isEmpty();
  }

  /** Returns the repository's folder, unless it is in a bucket. */
  public Optional<Path> folder() {
    return ObjectStores.folder(location.address());
  }

  public Repository repository() throws IOException {
    if (opened.isEmpty()) {
      ObjectStore store = stores.get();
      try {
        opened =
            Optional.of(
                Repository.open(store, location.keyset())
                    .forCluster(location.cluster())
                    .warningTo(text -> listener.warning(text)));
      } finally {
        if (opened.isEmpty()) {
          store.close();
        }
      }
    }
    return opened.get();
  }

  public LineageResolver resolver() throws IOException {
    return new LineageResolver(repository(), clock).naming(lineage);
  }

  /** Returns the lineage in use, or the named one; empty if there is no such single lineage. */
  Optional<Lineage> currentLineage() throws IOException {
    Repository quiet = repository().warningTo(repeated -> {});
    try {
      return Optional.of(new LineageResolver(quiet, clock).naming(lineage).current());
    } catch (UnreachableStoreException e) {
      throw e;
    } catch (LodestoneException e) {
      return Optional.empty(); // The search for a point reports this, and repeats the warnings.
    }
  }

  /** Claims a lineage whose agent is silent. */
  RepositoryWriter openWriter(Lineage claimed) throws IOException {
    WriterSettings usual = WriterSettings.DEFAULT;
    return Writers.open(
        repository(),
        claimed.clusterId(),
        WriterIdentity.ofRecovery(),
        TakeoverTimeout.WHEN_SILENT,
        new WriterSettings(
            usual.partBytes(),
            usual.frameBytes(),
            usual.compressionLevel(),
            usual.uploads(),
            usual.heartbeatEvery(),
            clock));
  }

  @Override
  RecoveryPlan.Point planUsers(RecoveryPlan.Point point, Consumer<Harm> harms)
      throws IOException, InterruptedException {
    UserHistory users =
        new UserHistory(repository(), lineageOf(point), point.revision(), point.lostRevisions());
    Consumer<UserChanges> report =
        changes -> {
          listener.usersCompared(changes);
          changes.lostAuthentication().ifPresent(harms);
        };
    return point.withKeptPasswords(
        users.compare(listener.wantsUsers(), report, listener::warning).digest());
  }

  @Override
  public boolean omitsV2Keys(RecoveryPlan.Point point) throws IOException {
    return V2Note.read(new RepositorySource(repository(), lineageOf(point)).notes()).hasKeys();
  }

  public Optional<SeenEntry> entrySeenBy(Machine machine) throws IOException {
    return SeenEntries.on(machine.root(), System.getenv())
        .find(repository().location(), location.cluster().flatMap(ConfiguredCluster::name));
  }

  public RollbackCheck rollbackCheck() throws IOException {
    return new RollbackCheck(repository(), clock);
  }

  @Override
  Optional<BackupRollback> rollbackSeenBy(Machine machine) throws IOException {
    Optional<SeenEntry> seen = entrySeenBy(machine);
    return seen.isPresent() ? rollbackCheck().find(seen.get()) : Optional.empty();
  }

  @Override
  Optional<String> laterLineages(RecoveryPlan.Point point) throws IOException {
    return LaterLineages.warning(repository(), lineageOf(point));
  }

  @Override
  boolean isReplaced(RecoveryPlan.Point point) throws IOException {
    return LaterLineages.exist(repository(), lineageOf(point));
  }

  @Override
  public Offer offer(RecoveryTarget target) throws IOException, InterruptedException {
    return offer(resolver().toRestore(target), target);
  }

  @Override
  Offer offerAgain(RecoveryPlan.Point point) throws IOException {
    long highest = new RepositorySource(repository(), lineageOf(point)).usedRevisions().highest();
    return new Offer(recount(point), Math.max(point.revision(), highest));
  }

  Offer offerEndOf(Lineage ended) throws IOException, InterruptedException {
    return offer(new RepositorySource(repository(), ended), RecoveryTarget.NEWEST);
  }

  public static Lineage lineageOf(RecoveryPlan.Point point) {
    return point.lineage().flatMap(Lineage::parse).orElseThrow();
  }

  private Offer offer(RepositorySource chosen, RecoveryTarget target)
      throws IOException, InterruptedException {
    long revision = chosen.revision();
    Optional<LogTail> tail = LogTail.read(repository().log(chosen.lineage()));
    Instant end = tail.map(LogTail::at).orElseGet(clock::instant);
    long lost = Math.max(0, tail.map(LogTail::revision).orElse(0L) - revision);
    Instant stateAt =
        target.time().isPresent() || lost == 0
            ? Comparators.min(target.time().orElse(end), end)
            : new ChangeTimes(repository(), listener::warning)
                .nextChange(chosen.lineage(), revision)
                .orElse(end);
    long highest = Math.max(revision, chosen.usedRevisions().highest());
    return new Offer(
        new RecoveryPlan.Point(
            RedactedAddresses.address(location.address()),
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
  DeletedNodes deletedNodes(RecoveryPlan.Point point, Path spoolDirectory) {
    return name ->
        DeletedNodes.in(new BackupContents(repository(), lineageOf(point), spoolDirectory))
            .find(name);
  }

  @Override
  public RecoveryPlan.Point recount(RecoveryPlan.Point point) throws IOException {
    return LogTail.read(repository().log(lineageOf(point)))
        .filter(tail -> tail.revision() > point.revision() + point.lostRevisions())
        .map(
            tail ->
                new RecoveryPlan.Point(
                    point.source(),
                    point.lineage(),
                    point.revision(),
                    point.stateAt(),
                    tail.revision() - point.revision(),
                    tail.at(),
                    point.keptPasswords(),
                    point.endLeases(),
                    point.endAllLeases()))
        .orElse(point);
  }

  /** Machines may reach one repository by different addresses. */
  @Override
  boolean isSourceOf(RecoveryPlan.Point point) {
    if (point.lineage().isEmpty()) {
      return false;
    }
    if (lineage
        .map(name -> name.startsWith(LineageResolver.CLUSTER_PREFIX))
        .orElse(location.cluster().isPresent())) {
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

  @Override
  public RecordedMembers members(RecoveryPlan.Point point)
      throws IOException, InterruptedException {
    return RecordedMembers.newest(new RepositorySource(repository(), lineageOf(point)));
  }

  @Override
  List<MemberList.Entry> laterMembers(RecoveryPlan.Point point) throws IOException {
    List<MemberList.Entry> members = new ArrayList<>();
    if (repository().lineages().size() > 1) {
      for (Lineage inUse : new Successions(repository()).inUse(lineageOf(point))) {
        if (!inUse.equals(lineageOf(point))) {
          RecordedMembers.lastReported(new RepositorySource(repository(), inUse))
              .ifPresent(list -> members.addAll(list.members()));
        }
      }
    }
    return members;
  }

  @Override
  List<String> clusterUrls(Optional<RecoveryPlan.Point> point) throws IOException {
    List<String> configured =
        location.cluster().map(ConfiguredCluster::endpoints).orElse(List.of());
    if (point.isEmpty() && lineage.isEmpty() && !configured.isEmpty()) {
      return configured;
    }
    List<MemberList.Entry> members = new ArrayList<>();
    try {
      Optional<Lineage> chosen =
          point.isPresent() ? Optional.of(lineageOf(point.get())) : currentLineage();
      if (chosen.isPresent()) {
        RecordedMembers.lastReported(new RepositorySource(repository(), chosen.get()))
            .ifPresent(list -> members.addAll(list.members()));
      }
      if (point.isPresent()) {
        members.addAll(laterMembers(point.get()));
      }
    } catch (CorruptDataException | TruncatedDataException | MissingObjectException e) {
      listener.warning("cannot read the backup's list of members: " + e.getMessage());
    }
    // No member list has the name under which the settings know a container.
    Stream<String> containers =
        configured.stream().filter(url -> url.contains(HostLookup.DOMAIN + ":"));
    return members.isEmpty()
        ? configured
        : Stream.concat(urlsOf(members).stream(), containers).toList();
  }

  @Override
  long estimateDatabaseBytes(RecoveryPlan.Point point) throws IOException {
    RestoreSize size =
        new RepositorySource(repository(), lineageOf(point)).at(point.revision()).estimateSize();
    return BackendQuota.estimateDatabaseBytes(size.rows(), size.bytes());
  }

  @Override
  public PointData data(RecoveryPlan.Point point) {
    // A dry run reads the data too, so only a recovery that goes ahead records itself.
    BackupRepository backup =
        RestoreSource.repository(location.address())
            .withKeyset(location.keyset())
            .withLineage(point.lineage().orElseThrow())
            .withPlannedPasswords(point.keptPasswords())
            .endingAllLeases(point.endsAllLeases())
            .withoutRecording();
    backup =
        point.endOfBackup().or(point::endOfLostRevisions).map(backup::endingWith).orElse(backup);
    return PointData.in(
        Restore.from(location.credentials().map(backup::withCredentials).orElse(backup)), point);
  }

  @Override
  List<RecoveryMoment> moments() throws IOException, InterruptedException {
    return resolver().moments();
  }

  @Override
  List<KeptFile> files(String host, Instant at) throws IOException {
    List<KeptFile> files = keptFiles.get(new FileRequest(host, at));
    if (files == null) {
      files = withoutFiles.contains(host) ? List.of() : readFiles(host, at);
      keptFiles.put(new FileRequest(host, at), files);
    }
    return files;
  }

  private List<KeptFile> readFiles(String host, Instant at) throws IOException {
    FileSets sets = repository().fileSets();
    try {
      Optional<FileSet> kept = sets.at(host, at);
      if (kept.isEmpty() && !sets.hosts().isEmpty()) {
        withoutFiles.add(host);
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
  List<String> clusterNames() throws IOException {
    Optional<Lineage> current = currentLineage();
    List<String> names = new ArrayList<>();
    try {
      for (Lineage one : current.isPresent() ? List.of(current.get()) : repository().lineages()) {
        new OwnerRecords(repository().origins())
            .read(one)
            .aliases()
            .forEach(alias -> alias.name().ifPresent(names::add));
      }
    } catch (CorruptDataException | TruncatedDataException e) {
      listener.warning("cannot read whose backup this is: " + e.getMessage());
    }
    return names;
  }

  @Override
  List<String> hostsWithFiles() throws IOException {
    return repository().fileSets().hosts();
  }

  @Override
  long backedUpSince(Instant time, LongPredicate clusterId) throws IOException {
    long highest = 0;
    for (Lineage one : repository().lineages()) {
      if (clusterId.test(one.clusterId())) {
        highest =
            Math.max(
                highest,
                LogTail.read(repository().log(one))
                    .filter(tail -> tail.at().isAfter(time))
                    .map(LogTail::revision)
                    .orElse(0L));
      }
    }
    return highest;
  }

  @Override
  public Optional<RecoveryHistory> history() {
    return Optional.of(history);
  }

  @Override
  Optional<RecoveryRecords> records() throws IOException {
    return Optional.of(new RecoveryRecords(repository()));
  }

  @Override
  public void close() {
    opened.ifPresent(Repository::close);
  }
}
