package io.lodestone.backup;

import com.google.protobuf.ByteString;
import io.lodestone.api.ClusterId;
import io.lodestone.api.LeaseId;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.FollowOptions;
import io.lodestone.concurrent.HeapShares;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.journal.Checkpoint;
import io.lodestone.repository.journal.Journal;
import io.lodestone.repository.journal.JournalFolder;
import io.lodestone.repository.journal.JournalLocation;
import io.lodestone.repository.journal.JournaledStream;
import io.lodestone.repository.objects.RefusedStoreException;
import io.lodestone.repository.objects.UnreachableStoreException;
import io.lodestone.repository.point.ResumePosition;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.repository.write.WriterSilence;
import io.lodestone.revisions.BrokenStreamException;
import io.lodestone.revisions.RevisionSource;
import io.lodestone.revisions.RevisionStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns one backup's journal of changes that wait for the repository, and decides when it is
 * continued, uploaded and deleted. A {@link Backup} has one of its own, unless a service shares one
 * between its runs. Confined to the backup's thread.
 */
@NullMarked
public final class Backlog implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Backlog.class);

  /** Longer than a healthy upload, and with room for the largest flush and one more revision. */
  private static final JournaledStream.Limits LIMITS =
      new JournaledStream.Limits(
          Duration.ofSeconds(2), () -> HeapShares.PROCESS.bufferBytes() + (2 << 20));

  private final JournalFolder folder;

  /** That folder, and those in which earlier builds kept the journal by default. */
  private final List<JournalFolder> searched;

  private final Optional<ByteString> prefix;
  private final FollowOptions follow;
  private final Clock clock;

  /** The journal that an earlier stream has left. */
  private Optional<Journal> journal = Optional.empty();

  private Optional<JournalRecorder> recorder = Optional.empty();

  /** The last time in the log when this agent began to wait for its turn. */
  private Optional<Instant> logTimeAtStandby = Optional.empty();

  /**
   * Touches no file yet.
   *
   * @param cluster its name, or else its endpoints
   * @param repository its location
   */
  public Backlog(
      String cluster,
      Optional<ByteString> prefix,
      String repository,
      ContentCipher cipher,
      FollowOptions follow,
      Clock clock) {
    String backup =
        String.join(
            "\n",
            cluster,
            repository,
            HexFormat.of().formatHex(prefix.orElse(ByteString.EMPTY).toByteArray()));
    this.folder =
        new JournalFolder(
            JournalFolder.locate(follow.spoolDirectory(), backup, System.getenv()),
            cipher,
            follow.diskBytes());
    this.searched =
        Stream.of(
                folder,
                folder.in(Path.of("/var/tmp")),
                folder.in(Path.of(System.getProperty("java.io.tmpdir"))))
            .distinct()
            .toList();
    this.prefix = prefix;
    this.follow = follow;
    this.clock = clock;
  }

  /**
   * If there is a journal, adds the cluster's changes to it until the backup reads them itself.
   *
   * @param ignoredLease gives the lease that does not belong in the backup of a lineage
   */
  public void resume(ClientOptions cluster, Function<Lineage, Optional<LeaseId>> ignoredLease) {
    if (isWaiting()) {
      return;
    }
    for (JournalFolder place : searched) {
      journal = journal.or(() -> open(place));
    }
    if (journal.isPresent()) {
      Optional<LeaseId> ignored = ignoredLease.apply(journal.get().lineage());
      recorder =
          Optional.of(
              new JournalRecorder(
                  journal.get(), cluster, prefix, members -> changes(members, ignored)));
      recorder.get().start();
    }
  }

  private static Optional<Journal> open(JournalFolder place) {
    try {
      Optional<Journal> found = Journal.open(place);
      found.ifPresent(
          opened ->
              LOG.atInfo()
                  .addKeyValue("journal", place.path())
                  .addKeyValue("revision", opened.revision())
                  .log("found changes that wait for the repository"));
      return found;
    } catch (IOException | LodestoneException e) {
      place.warn(e, "cannot read the journal; its changes must come from the cluster");
      return Optional.empty();
    }
  }

  /** The backup compares users and roles with its base when it continues. */
  private RevisionSource changes(EtcdConnection members, Optional<LeaseId> ignored) {
    RevisionSource all = ChangeSources.of(members, prefix, follow, clock, Optional.of(() -> {}));
    return new LeaseFilteringSource(all, ignored);
  }

  JournalLocation location() {
    return JournalLocation.of(folder);
  }

  /** Whether {@link #resume} has found a journal that is still needed. */
  public boolean isWaiting() {
    return journal.isPresent();
  }

  /**
   * Uploads the journal if its cluster is down or was replaced. No backup would open its lineage
   * then, and it may be the only copy of the last changes.
   */
  public void uploadIfClusterIsGone(
      EtcdConnection cluster,
      Repository repository,
      WriterIdentity holder,
      WriterSettings writing,
      BooleanSupplier mustEnd)
      throws IOException, InterruptedException {
    if (journal.isEmpty() || answersFor(journal.get().lineage(), cluster, repository)) {
      return;
    }
    logTimeAtStandby = Optional.empty();
    BackupProgress unreported = new BackupProgress(AgentListener.SILENT, lineage -> {});
    // The id of a lineage includes its prefix already.
    WriterOpener opener =
        new WriterOpener(
            repository,
            new ClusterId(journal.get().lineage().clusterId()),
            Optional.empty(),
            holder,
            writing,
            new WriterSilence());
    try {
      new JournalUpload(journal.get(), repository, unreported, mustEnd).run(opener);
    } catch (UnreachableStoreException | RefusedStoreException e) {
      throw e;
    } catch (LodestoneException e) {
      folder.warn(e, "cannot store the journal of a cluster that is gone");
    } catch (IOException e) {
      close(); // The next attempt checks the files again.
      throw e;
    }
  }

  private boolean answersFor(Lineage lineage, EtcdConnection cluster, Repository repository) {
    try {
      long unused = new BaseReasons(cluster, repository, prefix).head();
      return Lineage.history(cluster.clusterId(), prefix) == lineage.clusterId();
    } catch (LodestoneException e) {
      LOG.atDebug().setCause(e).log("the cluster of the journal does not answer");
      return false;
    }
  }

  /** Appends what the log lacks. The journal stays until the backup has opened its own stream. */
  void upload(
      Repository repository,
      RepositoryWriter writer,
      BackupProgress progress,
      BooleanSupplier mustEnd)
      throws IOException, InterruptedException {
    logTimeAtStandby = Optional.empty();
    try {
      new JournalUpload(journal.orElseThrow(), repository, progress, mustEnd).run(writer);
    } catch (BrokenStreamException e) {
      discard(); // Otherwise every attempt would fail in the same way.
      throw e;
    } catch (IOException e) {
      close(); // The next attempt checks the files again.
      throw e;
    }
  }

  /** Keeps the unstored changes of {@code stream} from now on. */
  RevisionStream protect(RevisionStream stream, Checkpoint start, RepositoryWriter writer) {
    return JournaledStream.start(stream, start, writer::lineage, folder, LIMITS);
  }

  /** For an agent that waits for its turn: drops the journal once another one extends the log. */
  public void discardIfOvertaken(Repository repository) throws IOException {
    if (journal.isEmpty()) {
      return;
    }
    Optional<Lineage> newest = repository.newest(journal.get().lineage().clusterId());
    Optional<ResumePosition> position =
        newest.isPresent() ? ResumePosition.last(repository.log(newest.get())) : Optional.empty();
    Optional<Instant> time = position.flatMap(ResumePosition::end).map(ResumePosition.End::at);
    if (logTimeAtStandby.isEmpty()) {
      logTimeAtStandby = time;
    } else if (!time.equals(logTimeAtStandby)) {
      LOG.atInfo()
          .addKeyValue("journal", folder.path())
          .log("dropping the journal: another agent has continued the backup");
      discard();
    }
  }

  void discard() {
    close();
    for (JournalFolder place : searched) {
      try {
        place.clear();
      } catch (IOException e) {
        place.warn(e, "cannot delete the journal");
      }
    }
  }

  /** Stops recording, and keeps the journal for the next {@link #resume}. */
  @Override
  public void close() {
    recorder.ifPresent(JournalRecorder::close);
    recorder = Optional.empty();
    logTimeAtStandby = Optional.empty();
    try {
      if (journal.isPresent()) {
        journal.get().close();
      }
    } catch (IOException e) {
      folder.warn(e, "cannot unlock the journal");
    }
    journal = Optional.empty();
  }
}
