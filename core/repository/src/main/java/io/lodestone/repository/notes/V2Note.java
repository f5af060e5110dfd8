package io.lodestone.repository.notes;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/**
 * A note on whether a cluster serves keys of etcd's v2 API, which no snapshot or watch delivers.
 */
@NullMarked
public record V2Note(boolean hasKeys) {
  public static final String NOT_BACKED_UP = "the cluster has v2 keys, which are not backed up";
  public static final String NOT_RESTORED =
      "the cluster had v2 keys, which the backup does not have";
  public static final String HINT =
      "move their application to the v3 API, and copy them with 'lodestone migrate v2'; then delete them";

  private static final String SERIES = "v2";

  public static V2Note read(LineageNotes notes) throws IOException {
    return notes.newest(SERIES, V2Note.class, 1).stream().findFirst().orElse(new V2Note(false));
  }

  /** Appends this note if it differs from the last one. */
  public void record(LineageNotes notes) throws IOException {
    if (!equals(read(notes))) {
      notes.append(SERIES, this);
    }
  }
}
