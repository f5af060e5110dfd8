package io.lodestone.restore.repair;

import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.notes.MemberList;
import io.lodestone.repository.notes.OptionalWrites;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.state.SeenEntry;
import io.lodestone.repository.verdict.BackupRollback;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.plan.RecoveryPlan;
import io.lodestone.restore.recover.OutageJournalFiles;
import io.lodestone.restore.recover.OutageJournals;
import io.lodestone.restore.recover.RecoverySource;
import io.lodestone.restore.recover.RepositoryRecoverySource;
import io.lodestone.restore.swap.Volumes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The backup, as an automatic repair sees it. It is opened once, and read again only after an
 * outage journal was added. Confined to one thread.
 */
final class RepairBackup implements AutoCloseable {
  /** The newest point, with the members that its cluster had last. */
  record Newest(RecoverySource.Offer offer, List<MemberList.Entry> members) {
    RecoveryPlan.Point point() {
      return offer.point();
    }

    Lineage lineage() {
      return RepositoryRecoverySource.lineageOf(point());
    }
  }

  private final StartupRepair.Access access;
  private final Machine machine;
  private final RepairListener listener;
  private Optional<RepositoryRecoverySource> opened = Optional.empty();
  private Optional<Newest> newest = Optional.empty();
  private Optional<LodestoneException> failure = Optional.empty();
  private Optional<SeenEntry> seen = Optional.empty();
  private boolean read;

  RepairBackup(StartupRepair.Access access, Machine machine, RepairListener listener) {
    this.access = access;
    this.machine = machine;
    this.listener = listener;
  }

  RepositoryRecoverySource source() throws IOException {
    if (opened.isEmpty()) {
      if (!(access.backup() instanceof RepositoryRecoverySource repository)) {
        throw new LodestoneException(
            "no repository is configured", "name the repository of this cluster's backups");
      }
      repository.reportTo(listener);
      opened = Optional.of(repository);
    }
    return opened.get();
  }

  /** Empty if the repository has no backup of this cluster. Fails if it cannot be read. */
  Optional<Newest> newest() throws InterruptedException {
    Optional<Newest> found = newestIfReadable();
    if (failure.isPresent()) {
      throw failure.get();
    }
    return found;
  }

  Optional<Newest> newestIfReadable() throws InterruptedException {
    if (!read) {
      read = true;
      try {
        newest = readNewest();
      } catch (IOException | UncheckedIOException | LodestoneException e) {
        failure =
            Optional.of(
                new LodestoneException(
                    "the backup cannot be used: " + FailureText.of(e),
                    e instanceof LodestoneException known
                        ? known.hint()
                        : "make the repository readable, and start etcd again",
                    e));
      }
    }
    return newest;
  }

  private Optional<Newest> readNewest() throws IOException, InterruptedException {
    Optional<Path> folder = source().folder();
    if (folder.isPresent()) {
      new Volumes(machine)
          .requireMounted(folder.get().toAbsolutePath().toString(), Optional.empty());
      if (!Files.isDirectory(folder.get()) || !Files.isReadable(folder.get())) {
        throw new LodestoneException(
            folder.get() + " is not a readable folder", "mount it; for a new cluster, create it");
      }
    }
    if (!source().hasBackup()) {
      return Optional.empty();
    }
    seen = source().entrySeenBy(machine);
    RecoverySource.Offer offer = source().offer(RecoveryTarget.NEWEST);
    return Optional.of(new Newest(offer, source().members(offer.point()).members()));
  }

  /** Empty unless the newest point lacks what this machine has seen stored. */
  Optional<BackupRollback> rollback() throws IOException, InterruptedException {
    Optional<Newest> found = newest();
    return found.isPresent() && seen.isPresent()
        ? source()
            .rollbackCheck()
            .findAt(seen.get(), found.get().lineage(), found.get().point().revision())
        : Optional.empty();
  }

  /** An outage journal that the repository has not taken. */
  record Unstored(long revision, String failure) {}

  /** Adds this machine's outage journals to a lineage, and returns those that it still lacks. */
  List<Unstored> storeOutageJournals(Lineage lineage, RepairSite site)
      throws IOException, InterruptedException {
    List<Unstored> unstored = new ArrayList<>();
    try (OutageJournals journals =
        new OutageJournals(source(), lineage, site.time(), site::createScratch, listener)) {
      for (OutageJournals.Found found :
          journals.find(machine.hostName(), new OutageJournalFiles(machine))) {
        journals
            .store(found)
            .ifPresent(failure -> unstored.add(new Unstored(found.revision(), failure)));
        read = false;
      }
    }
    return unstored;
  }

  /** Stores the note that {@code status} shows. A failure is a warning. */
  void record(RepairNote note) {
    OptionalWrites.tryWrite(
        "the repair",
        warning -> {
          listener.warning(warning);
          listener.repairNotRecorded(note);
        },
        () ->
            new RepositorySource(source().repository(), source().resolver().current())
                .notes()
                .append(RepairNote.SERIES, note));
  }

  @Override
  public void close() {
    opened.ifPresent(RepositoryRecoverySource::close);
  }
}
