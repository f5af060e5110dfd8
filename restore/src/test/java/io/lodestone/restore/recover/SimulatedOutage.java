package io.lodestone.restore.recover;

import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.journal.Checkpoint;
import io.lodestone.repository.journal.Journal;
import io.lodestone.repository.journal.JournalFolder;
import io.lodestone.repository.journal.JournalReplay;
import io.lodestone.repository.journal.JournalTail;
import io.lodestone.repository.journal.PendingItems;
import io.lodestone.repository.lookup.SelectedRows;
import io.lodestone.repository.point.ResumePosition;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The real outage journal that an agent has left on a simulated machine.
 *
 * @param data the state at the journal's end
 */
public record SimulatedOutage(SimulatedMachine host, Lineage lineage, ModelData data) {
  private JournalFolder folder() {
    return new JournalFolder(
        host.disk.path("/var/lib/lodestone/lodestone-journal.0123456789abcdef"),
        ContentCipher.NONE,
        Long.MAX_VALUE);
  }

  /** Writes the changes that the repository lacks, and then these items. */
  public void writeJournal(Repository repository, SimulatedAgent agent, StreamItem... later)
      throws IOException {
    ResumePosition.End end =
        ResumePosition.last(repository.log(lineage)).flatMap(ResumePosition::end).orElseThrow();
    PendingItems items = new PendingItems();
    for (RevisionRecord row : data.rowsAfter(end.revision())) {
      items.add(row);
      items.add(new StreamItem.Complete(row.main(), agent.now()));
    }
    List.of(later).forEach(items::add);
    Checkpoint start =
        Checkpoint.after(
            List.of(), end, SelectedRows.lastChange(repository.log(lineage), end.revision()));
    try (Journal journal = Journal.create(folder(), lineage, start, 0)) {
      journal.append(items);
    }
  }

  boolean hasJournal() {
    return Files.exists(folder().path());
  }

  /** Whether restored data have the journal's writes. */
  boolean isIn(ModelData restored) {
    return restored.continues(data);
  }

  /** Stores what a recovery has not, and deletes the journal, as an agent does at its start. */
  void upload(Repository repository, SimulatedAgent agent)
      throws IOException, InterruptedException {
    try (Journal journal = Journal.open(folder()).orElseThrow()) {
      JournalTail tail = new JournalTail(journal, repository);
      if (tail.isAhead()) {
        try (RepositoryWriter writer = agent.openWriter(repository, lineage.clusterId());
            JournalReplay replay = tail.after(writer).orElseThrow()) {
          for (Optional<StreamItem> item = replay.poll(Duration.ZERO);
              item.isPresent();
              item = replay.poll(Duration.ZERO)) {
            writer.accept(item.get());
          }
          long unused = writer.commit();
        }
      }
    }
    folder().clear();
  }
}
