package io.lodestone.restore.archive;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.lodestone.etcdfile.db.SnapshotFileSource;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.describe.RepositoryDescriber;
import io.lodestone.repository.describe.RepositoryDescription.BaseDescription;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.repository.write.TakeoverTimeout;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.repository.write.Writers;
import io.lodestone.restore.archive.ImportReport.Outcome;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamOrigin;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The lineages of a repository that consist of imported snapshots. Finds the one to which a
 * snapshot belongs, and appends it. An agent's lineage is never touched. Confined to one thread.
 */
final class ImportedLineages {
  private final Repository repository;
  private final WriterSettings settings;

  /** The bases of each lineage, ascending. */
  private final Map<Lineage, List<Base>> lineages = new TreeMap<>();

  /** The lineages without a base, as an interrupted import leaves them. */
  private final Set<Lineage> empty = new HashSet<>();

  private record Base(long revision, Instant at) {}

  private ImportedLineages(Repository repository, WriterSettings settings) {
    this.repository = repository;
    this.settings = settings;
  }

  static ImportedLineages read(Repository repository, WriterSettings settings) throws IOException {
    ImportedLineages found = new ImportedLineages(repository, settings);
    for (Lineage lineage : repository.lineages()) {
      List<BaseDescription> bases = RepositoryDescriber.describe(repository, lineage).bases();
      if (bases.isEmpty()) {
        found.empty.add(lineage);
      } else if (bases.stream().allMatch(base -> base.origin().equals(StreamOrigin.UNKNOWN))) {
        found.lineages.put(
            lineage,
            bases.stream()
                .map(base -> new Base(base.revision(), base.capturedAt()))
                .collect(Collectors.toCollection(ArrayList::new)));
      }
    }
    return found;
  }

  /** Appends the snapshot to its lineage, or begins one. It is durable when this returns. */
  ImportReport.Snapshot add(UnpackedSnapshot snapshot, SnapshotFacts facts)
      throws IOException, InterruptedException {
    Optional<Lineage> own = find(snapshot, facts.revision());
    Lineage lineage = own.isPresent() ? own.get() : unusedLineage(facts);
    Outcome outcome = own.isPresent() ? outcome(lineage, facts) : Outcome.IMPORTED;
    if (outcome == Outcome.IMPORTED) {
      append(lineage, snapshot, facts);
    }
    return new ImportReport.Snapshot(
        snapshot.name(), facts.revision(), facts.time(), lineage, outcome);
  }

  /** Tries lineages that have this very revision first, so that each run finds the same one. */
  private Optional<Lineage> find(UnpackedSnapshot snapshot, long revision)
      throws IOException, InterruptedException {
    List<Lineage> candidates = new ArrayList<>(lineages.keySet());
    candidates.sort(Comparator.comparing(lineage -> nearest(lineage, revision) != revision));
    for (Lineage lineage : candidates) {
      long other = nearest(lineage, revision);
      try (RevisionStream stored =
              new RepositorySource(repository, lineage).at(other).openAtBase(Reason.INITIAL);
          RevisionStream read =
              new SnapshotFileSource(snapshot.file())
                  .named(snapshot.name())
                  .openAtBase(Reason.INITIAL)) {
        if (other <= revision
            ? BaseComparison.isOneHistory(stored, other, read)
            : BaseComparison.isOneHistory(read, revision, stored)) {
          return Optional.of(lineage);
        }
      }
    }
    return Optional.empty();
  }

  /** Returns the revision of the first base that is not older, or else that of the last one. */
  private long nearest(Lineage lineage, long revision) {
    return bases(lineage).stream()
        .mapToLong(Base::revision)
        .filter(other -> other >= revision)
        .findFirst()
        .orElse(last(lineage).revision());
  }

  /**
   * An idle cluster's snapshots have one revision, and may differ in users and leases. Only a time
   * in the name tells such a snapshot from a copy of an imported one.
   */
  private Outcome outcome(Lineage lineage, SnapshotFacts facts) {
    Base last = last(lineage);
    boolean takenLater =
        facts.time().basis() == SnapshotTime.Basis.NAME && facts.time().at().isAfter(last.at());
    if (facts.revision() > last.revision() || (facts.revision() == last.revision() && takenLater)) {
      return Outcome.IMPORTED;
    }
    return nearest(lineage, facts.revision()) == facts.revision()
        ? Outcome.PRESENT
        : Outcome.TOO_OLD;
  }

  private Base last(Lineage lineage) {
    return bases(lineage).get(bases(lineage).size() - 1);
  }

  private List<Base> bases(Lineage lineage) {
    return lineages.getOrDefault(lineage, List.of());
  }

  /** Derives the name from the members, so that an import of the same files repeats it. */
  private Lineage unusedLineage(SnapshotFacts facts) throws IOException {
    List<Lineage> existing = repository.lineages();
    for (int attempt = 0; ; attempt++) {
      Hasher hasher = Hashing.sha256().newHasher().putUnencodedChars("snapshots").putInt(attempt);
      facts.memberIds().stream().sorted().forEach(hasher::putLong);
      Lineage lineage = new Lineage(hasher.hash().asLong(), 1);
      if (!existing.contains(lineage) || empty.remove(lineage)) {
        return lineage;
      }
    }
  }

  private void append(Lineage lineage, UnpackedSnapshot snapshot, SnapshotFacts facts)
      throws IOException, InterruptedException {
    Instant at = facts.time().at();
    Reason reason = bases(lineage).isEmpty() ? Reason.INITIAL : Reason.REQUESTED;
    try (RevisionStream stream =
            new SnapshotFileSource(snapshot.file()).named(snapshot.name()).openAtBase(reason);
        RepositoryWriter writer =
            Writers.open(
                repository,
                lineage.clusterId(),
                WriterIdentity.here("import-" + ProcessHandle.current().pid()),
                TakeoverTimeout.WHEN_SILENT,
                settings)) {
      Complete mark = new Complete(facts.revision(), at);
      boolean complete = false;
      for (StreamItem item = stream.next(); !(item instanceof End); item = stream.next()) {
        complete = item instanceof Complete;
        writer.accept(
            item instanceof BaseStart
                ? new BaseStart(StreamOrigin.UNKNOWN, at, reason)
                : complete ? mark : item);
      }
      if (!complete) {
        writer.accept(mark); // a scheduled compaction has followed the base
      }
      writer.commit();
    }
    lineages.computeIfAbsent(lineage, any -> new ArrayList<>()).add(new Base(facts.revision(), at));
  }
}
