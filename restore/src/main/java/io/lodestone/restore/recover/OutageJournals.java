package io.lodestone.restore.recover;

import com.google.common.collect.Lists;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.concurrent.Scheduler;
import io.lodestone.repository.RepositoryHeldException;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.journal.Journal;
import io.lodestone.repository.journal.JournalLocation;
import io.lodestone.repository.journal.JournalReplay;
import io.lodestone.repository.journal.JournalTail;
import io.lodestone.repository.notes.OptionalWrites;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.repository.write.TakeoverTimeout;
import io.lodestone.restore.plan.RecoveryListener;
import io.lodestone.restore.root.RootFiles;
import io.lodestone.restore.root.Workspace;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;

/**
 * Appends the outage journals of machines to one lineage, as their agents would, so that a restore
 * includes them. Works on a copy of one file at a time, and leaves the journals to their agents.
 * Confined to one thread.
 */
@NullMarked
public final class OutageJournals implements AutoCloseable {
  /** Long enough for the claim of an agent that has just died to run out. */
  private static final Duration WRITER_TIMEOUT =
      TakeoverTimeout.WHEN_SILENT.silence().plusSeconds(5);

  private final RepositoryRecoverySource source;
  private final Lineage lineage;
  private final Scheduler time;
  private final Scratch scratch;
  private final RecoveryListener listener;
  private Optional<RepositoryWriter> writer = Optional.empty();

  /** Makes a directory for the copy of one file. */
  public interface Scratch {
    Workspace create() throws IOException;
  }

  /** A journal of the lineage that was ahead of its log. */
  public record Found(
      String hostName, OutageJournalHost host, OutageJournalHost.Folder folder, long revision) {
    String describe() {
      return nameOf(hostName, folder)
          + " has changes up to revision "
          + revision
          + " that the backup lacks";
    }
  }

  private interface FileUse<T> {
    T apply(JournalTail file) throws IOException, InterruptedException;
  }

  public OutageJournals(
      RepositoryRecoverySource source,
      Lineage lineage,
      Scheduler time,
      Scratch scratch,
      RecoveryListener listener) {
    this.source = source;
    this.lineage = lineage;
    this.time = time;
    this.scratch = scratch;
    this.listener = listener;
  }

  private static String nameOf(String hostName, OutageJournalHost.Folder folder) {
    return "the outage journal " + folder.path() + " on " + hostName;
  }

  /** Returns the machine's journals that are ahead. Warns of those that cannot be read. */
  public List<Found> find(String hostName, OutageJournalHost host)
      throws IOException, InterruptedException {
    List<Found> found = new ArrayList<>();
    List<JournalLocation> recorded =
        JournalLocation.read(new RepositorySource(source.repository(), lineage).notes());
    for (OutageJournalHost.Folder folder : host.findOutageJournals(recorded)) {
      folder
          .problem()
          .ifPresent(why -> listener.warning("ignoring " + nameOf(hostName, folder) + ": " + why));
      // A power cut may have torn the checkpoint of the last file.
      for (String file :
          folder.problem().isPresent() ? List.<String>of() : Lists.reverse(folder.files())) {
        Optional<OptionalLong> end = read(host, folder, file, this::revisionIfAhead);
        if (end.isPresent()) {
          end.get().ifPresent(revision -> found.add(new Found(hostName, host, folder, revision)));
          break;
        }
      }
    }
    return found;
  }

  private OptionalLong revisionIfAhead(JournalTail file) throws IOException {
    return file.journal().lineage().equals(lineage) && file.isAhead()
        ? OptionalLong.of(file.journal().revision())
        : OptionalLong.empty();
  }

  /**
   * Appends a journal as far as it continues the log, and warns of the rest.
   *
   * @return the failure, if the repository has not taken changes that continue its log
   */
  public Optional<String> store(Found journal) throws InterruptedException {
    listener.planning("storing " + nameOf(journal.hostName(), journal.folder()));
    try {
      for (String file : journal.folder().files()) {
        if (!read(journal.host(), journal.folder(), file, this::append).orElse(true)) {
          listener.warning(
              journal.describe()
                  + ", but they do not continue it: the journal is damaged, or has another history");
          break;
        }
      }
      return Optional.empty();
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      close();
      return Optional.of(journal.describe() + ", and they cannot be stored: " + FailureText.of(e));
    }
  }

  /** Returns false if the file is ahead of the log, and does not continue it. */
  private boolean append(JournalTail file) throws IOException, InterruptedException {
    long deadline = time.nanoTime() + WRITER_TIMEOUT.toNanos();
    while (revisionIfAhead(file).isPresent()) {
      if (!file.isLogOpen() || !file.continuesLog()) {
        return !file.isAhead();
      }
      try {
        return append(file, writer());
      } catch (RepositoryHeldException e) {
        if (time.nanoTime() - deadline > 0) {
          throw e;
        }
        // An agent that is alive stores its journal itself.
        time.sleep(Duration.ofSeconds(1));
      }
    }
    return true;
  }

  private static boolean append(JournalTail file, RepositoryWriter log)
      throws IOException, InterruptedException {
    Optional<JournalReplay> replay = file.after(log);
    if (replay.isEmpty()) {
      return !file.isAhead();
    }
    for (var item = replay.get().poll(Duration.ZERO);
        item.isPresent();
        item = replay.get().poll(Duration.ZERO)) {
      log.accept(item.get());
    }
    return log.commit() == file.journal().revision();
  }

  private RepositoryWriter writer() throws IOException {
    if (writer.isEmpty()) {
      writer = Optional.of(source.openWriter(lineage));
    }
    return writer.get();
  }

  /** Empty if the file is gone or unreadable. */
  private <T> Optional<T> read(
      OutageJournalHost host, OutageJournalHost.Folder folder, String name, FileUse<T> use)
      throws IOException, InterruptedException {
    String file = folder.path() + "/" + name;
    try (Workspace copy = scratch.create()) {
      if (download(host, file, copy.path().resolve(name)) == 0) {
        return Optional.empty();
      }
      Journal journal;
      try {
        journal = Journal.openCopy(copy.path(), source.repository().cipher());
      } catch (LodestoneException e) {
        listener.warning(
            "cannot read " + file + ", which is damaged or of another backup: " + e.getMessage());
        return Optional.empty();
      }
      try (journal) {
        return Optional.of(use.apply(new JournalTail(journal, source.repository())));
      }
    }
  }

  private static long download(OutageJournalHost host, String file, Path copy) throws IOException {
    try (OutputStream out =
        Channels.newOutputStream(
            RootFiles.open(copy, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE))) {
      long size = 0;
      byte[] bytes;
      do {
        bytes = host.readOutageJournal(file, size);
        out.write(bytes);
        size += bytes.length;
      } while (bytes.length == LocalHost.CHUNK_BYTES);
      return size;
    }
  }

  /** Releases the lineage. If that fails, the next agent waits until the claim has run out. */
  @Override
  public void close() {
    writer.ifPresent(
        open -> OptionalWrites.tryWrite("the end of the upload", listener::warning, open::close));
    writer = Optional.empty();
  }
}
