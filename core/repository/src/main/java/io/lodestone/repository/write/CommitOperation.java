package io.lodestone.repository.write;

import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.write.FencedLogWriter.Facts;

/** One step of a writer's next commit, such as appending an entry to the backup log. */
sealed interface CommitOperation {

  /** Append an entry. */
  record Append(EntryBuilder entry, EntryBuilder.Content content, Facts facts)
      implements CommitOperation {}

  /** Append the END entry of the current lineage. */
  record Finish(Facts facts) implements CommitOperation {}

  /** Create the lineage that succeeds the current one. */
  record Create(Lineage lineage) implements CommitOperation {}
}
