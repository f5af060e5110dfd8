package io.lodestone.compare;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import java.util.ArrayList;
import java.util.List;

/**
 * The result of comparing two clusters, or two members of one cluster. Immutable.
 *
 * @param proof what the result rests on, such as hashes
 * @param compactRevision the higher compact revision of both sides; -1 if there is none
 * @param hashes the hash that each member returned; empty if members could not be asked for hashes
 * @param keys the first keys that differ, ascending, at most 20
 * @param nonKeyDifferences all other differences, in words: the members' newest revisions, leases,
 *     users, roles
 */
public record ComparisonResult(
    Proof proof,
    long revision,
    long compactRevision,
    List<MemberHash> hashes,
    List<ByteString> keys,
    List<String> nonKeyDifferences) {

  public ComparisonResult {
    hashes = List.copyOf(hashes);
    keys = List.copyOf(keys);
    nonKeyDifferences = List.copyOf(nonKeyDifferences);
  }

  /** The method that decided a comparison. */
  public enum Proof {
    HASH_KV,
    DIGEST,
    /** Reading the current version of every key. */
    RANGE
  }

  public boolean equal() {
    return keys.isEmpty() && nonKeyDifferences.isEmpty();
  }

  /** Returns the last revision that was compared: above {@link #revision} if a member is stuck. */
  public long lastRevision() {
    return hashes.stream().mapToLong(MemberHash::revision).max().orElse(revision);
  }

  ComparisonResult with(List<String> differences) {
    List<String> all = new ArrayList<>(nonKeyDifferences);
    all.addAll(differences);
    return new ComparisonResult(proof, revision, compactRevision, hashes, keys, all);
  }

  ComparisonResult of(List<MemberHash> answers) {
    return new ComparisonResult(proof, revision, compactRevision, answers, keys, nonKeyDifferences);
  }

  /** The first things that differ, in words. */
  public String shown() {
    List<String> all = new ArrayList<>(keys.stream().map(KeyText::of).toList());
    all.addAll(nonKeyDifferences);
    return String.join(", ", all);
  }
}
