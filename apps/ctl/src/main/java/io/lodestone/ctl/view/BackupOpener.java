package io.lodestone.ctl.view;

import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.contents.BackupContents;
import io.lodestone.restore.access.ResolvedRepository;
import java.io.Closeable;
import java.io.IOException;
import java.util.Optional;

/** Opens repositories, and reads moments, by the rules of the program's other commands. */
public interface BackupOpener {
  /**
   * What {@code --repository}, {@code --keyset} and {@code --lineage} or the settings say.
   * Immutable.
   */
  record Location(
      ResolvedRepository repository, Optional<String> keyset, Optional<String> lineage) {}

  /** A revision of one lineage. Immutable. */
  record Point(Lineage lineage, long revision) {}

  /** One cluster's history in an open repository. */
  interface History extends Closeable {

    BackupContents contents(Lineage lineage);

    /** The point that {@code moment} names: a revision, or a time. */
    Point point(String moment) throws IOException;
  }

  History open(Location location) throws IOException;
}
