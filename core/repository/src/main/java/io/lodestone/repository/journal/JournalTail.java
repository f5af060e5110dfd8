package io.lodestone.repository.journal;

import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.divergence.MemberChecks;
import io.lodestone.repository.lookup.SelectedRows;
import io.lodestone.repository.point.ResumePosition;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupVerdict;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.revisions.RevisionRecord;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/** The part of a journal that its lineage's log lacks. Reads the repository at each call. */
public record JournalTail(Journal journal, Repository repository) {
  /** Whether the journal has later revisions than the log, or later changes of leases. */
  public boolean isAhead() throws IOException {
    return logEnd().filter(this::isAheadOf).isPresent();
  }

  private boolean isAheadOf(ResumePosition.End log) {
    Checkpoint end = journal.end();
    return end.mark().revision() == log.revision()
        ? end.mark().at().isAfter(log.at()) && !end.leases().equals(log.leases().keySet())
        : end.mark().revision() > log.revision();
  }

  /** Whether a writer would continue the journal's lineage, and not begin the next timeline. */
  public boolean isLogOpen() throws IOException {
    Lineage lineage = journal.lineage();
    return repository.newest(lineage.clusterId()).equals(Optional.of(lineage))
        && !BackupVerdict.read(repository, lineage).has(BackupVerdict.Kind.NEWEST_DAMAGED);
  }

  /** Whether the journal contains the log's end, so that both have the same history. */
  public boolean continuesLog() throws IOException {
    Optional<ResumePosition.End> end = logEnd();
    return end.isPresent() && after(end.get()).isPresent();
  }

  /** Returns the changes after the writer's last commit; empty if they do not continue its log. */
  public Optional<JournalReplay> after(RepositoryWriter writer) throws IOException {
    Optional<ResumePosition.End> end = writer.end();
    return end.isPresent() && writer.lineage().equals(journal.lineage())
        ? after(end.get())
        : Optional.empty();
  }

  private Optional<JournalReplay> after(ResumePosition.End end) throws IOException {
    // Another agent may have repaired the backup, while the journal has a diverged member's data.
    boolean agreed =
        new MemberChecks(repository.log(journal.lineage())).read().divergences().isEmpty();
    return JournalReplay.after(journal, end, agreed ? lastChange(end) : Optional.empty());
  }

  private Optional<RevisionRecord> lastChange(ResumePosition.End end) {
    try {
      return SelectedRows.lastChange(repository.log(journal.lineage()), end.revision());
    } catch (IOException | LodestoneException e) {
      LoggerFactory.getLogger(JournalTail.class)
          .atWarn()
          .addKeyValue("reason", FailureText.reason(e))
          .log("cannot read the log's last change; matching the journal by time alone");
      return Optional.empty();
    }
  }

  private Optional<ResumePosition.End> logEnd() throws IOException {
    return ResumePosition.last(repository.log(journal.lineage())).flatMap(ResumePosition::end);
  }
}
