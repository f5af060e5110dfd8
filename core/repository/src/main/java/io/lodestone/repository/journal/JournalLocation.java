package io.lodestone.repository.journal;

import io.lodestone.repository.notes.LineageNotes;
import java.io.IOException;
import java.util.List;

/**
 * A note on where an agent keeps its journal, so that a recovery finds it without the agent's
 * settings.
 *
 * @param folder an absolute path on the agent's machine
 * @param user the agent's user, who owns that folder
 */
public record JournalLocation(String folder, String user) {
  private static final String SERIES = "journals";
  private static final int MAX_LOCATIONS = 16;

  public static JournalLocation of(JournalFolder own) {
    return new JournalLocation(
        own.path().toAbsolutePath().normalize().toString(), System.getProperty("user.name", ""));
  }

  /** Returns the locations that a lineage's agents have recorded last. */
  public static List<JournalLocation> read(LineageNotes notes) throws IOException {
    return notes.newest(SERIES, JournalLocation.class, MAX_LOCATIONS);
  }

  /** Adds this location, unless it is known. */
  public void record(LineageNotes notes) throws IOException {
    if (!read(notes).contains(this)) {
      notes.append(SERIES, this);
    }
  }
}
