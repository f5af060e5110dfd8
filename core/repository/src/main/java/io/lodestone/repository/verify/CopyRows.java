package io.lodestone.repository.verify;

import io.lodestone.revisions.RevisionRecord;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Gives the rows of a copy of a cluster, in ascending order of revision. */
@NullMarked
@FunctionalInterface
public interface CopyRows {
  /** Returns the next row; empty at the end. */
  Optional<RevisionRecord> next() throws IOException;
}
