package io.lodestone.console.deletions;

import com.google.protobuf.ByteString;
import io.lodestone.console.text.Link;
import java.time.Instant;
import java.util.Optional;

/**
 * One deletion, as pages list it. Immutable.
 *
 * @param revision the last one before it
 * @param at when it began
 * @param capturedLate whether the agent was away, so that it may have begun before {@code at}
 * @param path the key if it is only one, and else the folder that has them all
 * @param text such as "namespace shop, 18 objects"
 * @param objects whether it took Kubernetes objects
 * @param undo the preview of the action that brings it back; empty if the console has none now
 */
public record RecentDeletion(
    String cluster,
    long revision,
    Instant at,
    boolean capturedLate,
    long keys,
    ByteString path,
    String text,
    boolean objects,
    Optional<Link> undo) {

  RecentDeletion withUndo(Optional<Link> link) {
    return new RecentDeletion(cluster, revision, at, capturedLate, keys, path, text, objects, link);
  }
}
