package io.lodestone.repository.deletions;

import com.google.common.primitives.Bytes;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import io.lodestone.api.Quantities;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.source.Undo;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Keys that were deleted together, in one revision or in many. Immutable.
 *
 * @param before the last revision that the deletion has not touched
 * @param last the revision at which the deletion of its last key began
 * @param at when it began, and so until when {@code before} was the newest revision
 * @param capturedLate whether the agent was away, so that it may have begun long before {@code at}
 * @param keys how many were deleted, without those that Kubernetes replaces by itself
 * @param first the first few of them, as people read them
 * @param prefix what all of them begin with; the key if it is only one
 * @param objects the namespace, or else the type, if all are Kubernetes objects of one
 * @param withOwner whether that namespace, or the CRD of that type, was deleted too
 * @param doubts sentences on what it leaves out, and on what the backup does not show
 */
public record Deletion(
    Lineage lineage,
    long before,
    long last,
    Instant at,
    boolean capturedLate,
    long keys,
    List<String> first,
    ByteString prefix,
    Optional<KeyGroup> objects,
    boolean withOwner,
    List<String> doubts) {

  public Deletion {
    first = List.copyOf(first);
    doubts = List.copyOf(doubts);
  }

  /** Names these revisions for good. Keys outside of {@link #prefix} may share them. */
  public Undo undo() {
    return Undo.ofDeletions(before + 1, last);
  }

  /** Says what was deleted, as in "namespace shop, 18 objects" or "40 keys below /routes/". */
  public String subject() {
    if (objects.isEmpty()) {
      String where = folder().isEmpty() ? "" : " below " + KeyText.of(folder());
      return keys == 1 ? KeyText.of(prefix) : Quantities.count(keys, "key") + where;
    }
    KeyGroup group = objects.get();
    boolean namespace = group.kind() == KeyGroup.Kind.NAMESPACE;
    String owner = namespace ? "namespace " + KeyText.of(group.name()) : "CRD " + group.resource();
    if (withOwner) {
      return keys == 1 ? owner : owner + ", " + Quantities.count(keys - 1, "object");
    }
    if (keys == 1) {
      return first.get(0);
    }
    return namespace
        ? Quantities.count(keys, "object") + " in " + owner
        : keys + " " + group.resource();
  }

  /** The longest beginning of all its keys that ends with a slash. */
  public ByteString folder() {
    return folderOf(prefix);
  }

  static ByteString folderOf(ByteString key) {
    return key.substring(0, Bytes.lastIndexOf(key.toByteArray(), (byte) '/') + 1);
  }

  /** Says when it began, as in "at 2026-11-01T12:00:00Z (3 minutes ago)". */
  public String when(Instant now) {
    return (capturedLate ? "at or before " : "at ") + Quantities.timeAndAge(at, now);
  }

  /** Offers this deletion as a choice. The remark ends its description. */
  public AmbiguousDeletionException.Candidate toCandidate(String remark) {
    return new AmbiguousDeletionException.Candidate(
        lineage, undo().toString(), subject() + ", deleted " + when(Instant.now()) + remark);
  }

  /** Names the first keys, as in "a, b, c and 4 more". */
  static String list(List<String> first, long keys) {
    return String.join(", ", first)
        + (keys > first.size() ? " and " + (keys - first.size()) + " more" : "");
  }
}
