/**
 * Keeps changes on the local disk while the repository does not take them, so that they survive the
 * agent. The format is in docs/formats/outage-journal.md.
 *
 * <p>A {@link io.lodestone.repository.journal.JournaledStream} writes a {@link
 * io.lodestone.repository.journal.Journal} while its reader is stuck. After a restart, the agent
 * extends that journal, and a {@link io.lodestone.repository.journal.JournalReplay} appends it to
 * the log. A journal is always one unbroken run of changes, and begins at a point that was durable.
 */
@NullMarked
package io.lodestone.repository.journal;

import org.jspecify.annotations.NullMarked;
