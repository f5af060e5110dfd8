package io.lodestone.restore.drill;

import io.lodestone.repository.chain.Lineage;
import io.lodestone.revisions.digest.LiveKeysDigest;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Reads the running source's keys for a drill, in place of its HashKV. */
@NullMarked
@FunctionalInterface
public interface SourceKeys {
  SourceKeys NONE = (lineage, revision) -> Optional.empty();

  /** Empty if the source cannot be read at that revision; the drill then runs without it. */
  Optional<LiveKeysDigest> digest(Lineage lineage, long revision)
      throws IOException, InterruptedException;
}
