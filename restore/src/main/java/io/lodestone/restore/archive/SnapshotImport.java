package io.lodestone.restore.archive;

import com.google.common.io.Closer;
import io.lodestone.api.Consent;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Operation;
import io.lodestone.api.Plan;
import io.lodestone.api.Shortfall;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.UnreachableStoreException;
import io.lodestone.repository.retention.LockRenewal;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.settings.InvalidConfigException;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Writes snapshots into a repository, one base each.
 *
 * <pre>{@code
 * BackupDestination bucket =
 *     RepositoryOrSnapshot.at("s3://backups/prod").withKeyset(keys).toWrite(EncryptionRule.BUCKETS);
 * Outcome<ImportReport> outcome =
 *     SnapshotImport.of(List.of("/var/backups/etcd")).into(bucket).run(Consent.NONE);
 * }</pre>
 *
 * <p>Each cluster gets a lineage of its own, and so does each history of a cluster that was
 * restored. A second run adds only what is new. Archives are unpacked twice, one at a time: first
 * to learn their revisions, then in that order. Immutable.
 */
public final class SnapshotImport {
  private final List<String> addresses;
  private UnaryOperator<SnapshotArchive> archives = archive -> archive;
  private Optional<ObjectStoreCredentials> credentials = Optional.empty();
  private WriterSettings settings = WriterSettings.DEFAULT;
  private Consumer<ImportReport.Snapshot> listener = snapshot -> {};

  private SnapshotImport(List<String> addresses) {
    this.addresses = List.copyOf(addresses);
  }

  /**
   * Names what to import, and opens nothing.
   *
   * @param addresses those that {@link SnapshotArchive#at(String)} takes, folders, and folders in
   *     buckets; folders are searched to any depth
   */
  public static SnapshotImport of(List<String> addresses) {
    return new SnapshotImport(addresses);
  }

  /** Applies settings, such as an age identity, to each archive that is found. */
  public SnapshotImport withArchives(UnaryOperator<SnapshotArchive> configure) {
    return with(copy -> copy.archives = configure);
  }

  /** Reads buckets with these credentials, instead of those in the environment. */
  public SnapshotImport withCredentials(ObjectStoreCredentials chosen) {
    return with(copy -> copy.credentials = Optional.of(chosen));
  }

  public SnapshotImport withWriterSettings(WriterSettings chosen) {
    return with(copy -> copy.settings = chosen);
  }

  /** Reports each snapshot as soon as it is done, on the calling thread. */
  public SnapshotImport reportingTo(Consumer<ImportReport.Snapshot> chosen) {
    return with(copy -> copy.listener = chosen);
  }

  /** Returns the import as an operation. It falls short by each snapshot that it skips. */
  public Operation<Plan, ImportReport> into(BackupDestination destination) {
    return new Operation<>() {
      @Override
      public Plan plan() throws IOException {
        return destination.plan();
      }

      @Override
      public ImportReport act(Plan plan, Consent consent) throws IOException, InterruptedException {
        try (Repository repository = destination.openOrCreate(consent)) {
          return requireSnapshot(into(repository));
        }
      }

      @Override
      public List<Shortfall> prove(Plan plan, ImportReport report) {
        return report.shortfalls();
      }
    };
  }

  /** Fails if no file was a snapshot, not even a damaged one. */
  private static ImportReport requireSnapshot(ImportReport report) {
    if (report.snapshots().isEmpty() && report.shortfalls().isEmpty()) {
      throw new LodestoneException(
          "no snapshot was found", "specify snapshot files, or folders that contain them");
    }
    return report;
  }

  /**
   * Imports. A file that is damaged, cannot be decrypted or holds no snapshot is skipped and
   * reported. After any other failure, the bases that were written stay.
   */
  public ImportReport into(Repository repository) throws IOException, InterruptedException {
    List<ImportReport.Skipped> skipped = new ArrayList<>();
    Set<SnapshotLocation> locations = new LinkedHashSet<>();
    for (String address : addresses) {
      locations.addAll(
          SnapshotFinder.below(
              address,
              credentials,
              (name, failure) ->
                  skipped.add(new ImportReport.Skipped(name, Optional.of(failure)))));
    }
    try (Closer kept = Closer.create()) {
      List<Candidate> candidates = new ArrayList<>();
      for (SnapshotLocation location : locations) {
        SnapshotArchive archive = archiveAt(location);
        try {
          candidates.add(survey(archive, locations.size() == 1 || !location.isRepeatable(), kept));
        } catch (NoSnapshotException e) {
          skipped.add(new ImportReport.Skipped(archive.name(), Optional.empty()));
        } catch (UnreachableStoreException | InvalidConfigException e) {
          throw e; // every other file would fail in the same way
        } catch (LodestoneException e) {
          skipped.add(new ImportReport.Skipped(archive.name(), Optional.of(e)));
        }
      }
      return new ImportReport(write(candidates, repository), skipped);
    }
  }

  private SnapshotArchive archiveAt(SnapshotLocation location) {
    SnapshotArchive archive = SnapshotArchive.at(location);
    return archives.apply(credentials.map(archive::withCredentials).orElse(archive));
  }

  /** A readable snapshot, which has stayed unpacked if it cannot or need not be read again. */
  private record Candidate(
      SnapshotArchive archive, SnapshotFacts facts, Optional<UnpackedSnapshot> kept) {}

  private static Candidate survey(SnapshotArchive archive, boolean keep, Closer kept)
      throws IOException {
    UnpackedSnapshot snapshot = archive.unpackRecognized();
    if (keep) {
      kept.<Closeable>register(snapshot::close);
      return new Candidate(archive, SnapshotFacts.read(snapshot), Optional.of(snapshot));
    }
    try (snapshot) {
      return new Candidate(archive, SnapshotFacts.read(snapshot), Optional.empty());
    }
  }

  private List<ImportReport.Snapshot> write(List<Candidate> candidates, Repository repository)
      throws IOException, InterruptedException {
    candidates.sort(
        Comparator.comparingLong((Candidate one) -> one.facts().revision())
            .thenComparing(one -> one.facts().time().at()));
    ImportedLineages lineages = ImportedLineages.read(repository, settings);
    List<ImportReport.Snapshot> done = new ArrayList<>();
    for (Candidate candidate : candidates) {
      boolean kept = candidate.kept().isPresent();
      try (UnpackedSnapshot snapshot =
          kept ? candidate.kept().get() : candidate.archive().unpack()) {
        // The file may have been replaced since it was first read.
        ImportReport.Snapshot result =
            lineages.add(snapshot, kept ? candidate.facts() : SnapshotFacts.read(snapshot));
        done.add(result);
        listener.accept(result);
      }
    }
    // Also where nothing was added, so that a second run completes one that was interrupted.
    for (Lineage lineage : done.stream().map(ImportReport.Snapshot::lineage).distinct().toList()) {
      new LockRenewal(repository.log(lineage)).run();
    }
    return done;
  }

  private SnapshotImport with(Consumer<SnapshotImport> change) {
    SnapshotImport copy = new SnapshotImport(addresses);
    copy.archives = archives;
    copy.settings = settings;
    copy.credentials = credentials;
    copy.listener = listener;
    change.accept(copy);
    return copy;
  }
}
