package io.lodestone.restore.state;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lodestone.restore.swap.DataReplacement.Progress;
import java.util.Map;

/** Converts journals of version 1, whose stages also recorded the swap of the data. */
final class JournalsOfVersion1 {
  private record Converted(String stage, Progress swap) {}

  private static final Map<String, Converted> RECOVERY =
      Map.ofEntries(
          entry("BEGUN", "BEGUN", Progress.NONE),
          entry("STAGED", "BEGUN", Progress.NONE),
          entry("STOPPING", "STOPPING", Progress.STAGED),
          entry("OLD_SET_ASIDE", "STOPPING", Progress.SET_ASIDE),
          entry("REPLACED", "STARTING", Progress.INSTALLED),
          entry("PROVED", "PROVED", Progress.INSTALLED),
          entry("DONE", "DONE", Progress.INSTALLED),
          entry("UNDOING", "UNDOING", Progress.INSTALLED),
          entry("NEW_SET_ASIDE", "UNDOING", Progress.NEW_SET_ASIDE),
          entry("OLD_BACK", "UNDOING", Progress.REVERTED),
          entry("UNDONE", "UNDONE", Progress.REVERTED));

  private static final Map<String, Converted> REJOIN =
      Map.ofEntries(
          entry("BEGUN", "BEGUN", Progress.NONE),
          entry("ADDED", "ADDED", Progress.STAGED),
          entry("OLD_SET_ASIDE", "ADDED", Progress.SET_ASIDE),
          entry("REPLACED", "STARTING", Progress.INSTALLED),
          entry("DONE", "DONE", Progress.INSTALLED));

  private JournalsOfVersion1() {}

  private static Map.Entry<String, Converted> entry(String old, String stage, Progress swap) {
    return Map.entry(old, new Converted(stage, swap));
  }

  /** Version 1 never looked for a quorum again once it had begun to stop services. */
  static void convertRecovery(ObjectNode journal) {
    convert(journal, RECOVERY, Journal.VERSION);
    journal.put("replacesRunning", !journal.path("stage").asText().equals("BEGUN"));
  }

  static void convertRejoin(ObjectNode journal) {
    convert(journal, REJOIN, RejoinJournal.VERSION);
  }

  /** An unknown stage stays, and is reported as damage when the journal is parsed. */
  private static void convert(ObjectNode journal, Map<String, Converted> stages, int version) {
    Converted converted = stages.get(journal.path("stage").asText());
    if (converted != null) {
      journal.put("version", version).put("stage", converted.stage());
      journal.put("swapInVersion1", converted.swap().name());
    }
  }
}
