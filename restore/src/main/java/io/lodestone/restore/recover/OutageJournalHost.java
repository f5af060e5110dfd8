package io.lodestone.restore.recover;

import io.lodestone.repository.journal.JournalLocation;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** A machine on which a backup agent may have left changes that the repository lacks. */
@NullMarked
public interface OutageJournalHost {
  /**
   * A journal's folder.
   *
   * @param files their names, in order
   * @param problem why it cannot be used
   */
  record Folder(String path, List<String> files, Optional<String> problem) {}

  /** Looks in these locations and the default ones. The journals may be those of any cluster. */
  List<Folder> findOutageJournals(List<JournalLocation> recorded) throws IOException;

  /** Reads the next bytes of a journal's file; none at its end, or if it is gone. */
  byte[] readOutageJournal(String file, long offset) throws IOException;
}
