package io.lodestone.client.spool;

import io.lodestone.revisions.StreamItem;

/** An item in the {@link Spool}: a revision stream item, or a snapshot that is being downloaded. */
public sealed interface SpooledItem {

  /** An item of the revision stream. */
  record Item(StreamItem item) implements SpooledItem {}

  /** A base that the reader needs before all later items. */
  record Base(PendingSnapshot base) implements SpooledItem {}
}
