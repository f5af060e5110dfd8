package io.lodestone.repository.deletions;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.mvccpb.KeyValue;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Keys whose deletion is searched for as one event: a key, some prefixes, or a namespace with its
 * objects. Immutable.
 *
 * @param range has all the keys
 * @param head the key that stands for all of them, such as that of a namespace
 * @param wanted if present, a deletion counts only if one of its rows passes this
 */
public record DeletionScope(
    KeyRange range,
    Predicate<ByteString> keys,
    Optional<ByteString> head,
    Optional<Predicate<KeyValue>> wanted,
    ObjectStorage storage) {
  public static DeletionScope ofKey(ByteString key) {
    return ofKey(key, ObjectStorage.DEFAULT);
  }

  public static DeletionScope ofKey(ByteString key, ObjectStorage storage) {
    return new DeletionScope(
        KeyRange.single(key), key::equals, Optional.of(key), Optional.empty(), storage);
  }

  /** The keys below any of these prefixes. The expiry of a lease is no deletion there. */
  public static DeletionScope ofPrefixes(List<ByteString> prefixes) {
    return ofPrefixes(prefixes, ObjectStorage.DEFAULT);
  }

  static DeletionScope ofPrefixes(List<ByteString> prefixes, ObjectStorage storage) {
    return new DeletionScope(
        KeyRange.prefix(
            prefixes.stream().reduce(DeletionScope::commonPrefix).orElse(ByteString.EMPTY)),
        key -> prefixes.stream().anyMatch(key::startsWith),
        Optional.empty(),
        Optional.of(row -> row.getLease() == 0),
        storage);
  }

  static ByteString commonPrefix(ByteString one, ByteString other) {
    int differs = Arrays.mismatch(one.toByteArray(), other.toByteArray());
    return differs < 0 ? one : one.substring(0, differs);
  }

  DeletionScope narrowedTo(Predicate<ByteString> some) {
    return new DeletionScope(range, keys.and(some), head, wanted, storage);
  }

  /** Whether it may have Kubernetes objects, whose deletion begins before their removal. */
  boolean mayHaveObjects() {
    return range.start().size() <= 1 || storage.isObject(range.start());
  }

  /** Whether its range has Leases that tell the cluster's time. */
  boolean hasClock() {
    return storage.isClock(range.start())
        || storage.clockRanges().stream().anyMatch(range::contains);
  }

  boolean wants(KeyValue row) {
    return wanted.isEmpty() || wanted.get().test(row);
  }

  boolean contains(ByteString key) {
    return range.contains(key) && keys.test(key);
  }

  /** Pods and keys with a lease come and go all day. They count only if nothing else is named. */
  boolean countsRoutineDeletions() {
    return range.isSingle() || storage.isTransient(range.start());
  }
}
