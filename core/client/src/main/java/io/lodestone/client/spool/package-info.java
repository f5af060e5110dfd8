/**
 * The queue between a watch and the reader of its stream, in memory and then on disk. Start at
 * {@link Spool}. {@link RevisionAssembler} fills it on the watch's thread, and publishes only
 * complete revisions. Knows no connection. Public for this module only.
 */
@NullMarked
package io.lodestone.client.spool;

import org.jspecify.annotations.NullMarked;
