package io.lodestone.kubernetes.codec;

import com.google.common.base.Splitter;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Finds out how the live values of each resource are encrypted, from the changes of a keyspace in
 * their order. Needs about 60 bytes for each key. Confined to one thread.
 */
@NullMarked
public final class ValueSampler {
  private record Group(String resource, Optional<EncryptionKeyId> keyId) {}

  private record Change(Group group, ByteString key, ByteString value) {}

  /** The group of each live key, by the key's fingerprint. */
  private final Map<Long, Group> live = new HashMap<>();

  private final Map<Group, Change> newest = new LinkedHashMap<>();

  public void put(ByteString key, ByteString value) {
    Group found = new Group(resourceOf(key), EncryptionKeyId.of(value));
    Group group = Optional.ofNullable(newest.get(found)).map(Change::group).orElse(found);
    newest.put(group, new Change(group, key, group.keyId().isPresent() ? value : ByteString.EMPTY));
    live.put(fingerprint(key), group);
  }

  public void delete(ByteString key) {
    live.remove(fingerprint(key));
  }

  /** Returns one sample for each resource and encryption key that a live value has. */
  public List<ValueSample> samples() {
    Set<Group> used = new HashSet<>(live.values());
    return newest.values().stream()
        .filter(change -> used.contains(change.group()))
        .map(
            change ->
                new ValueSample(
                    change.group().resource(),
                    change.key().toStringUtf8(),
                    Base64.getEncoder().encodeToString(change.value().toByteArray())))
        .toList();
  }

  /**
   * Keys are {@code /PREFIX/RESOURCE/...}, or {@code /PREFIX/GROUP/RESOURCE/...} if it has a dot.
   */
  private static String resourceOf(ByteString key) {
    List<String> path =
        Splitter.on('/').omitEmptyStrings().limit(4).splitToList(key.toStringUtf8());
    int index = path.size() > 3 && path.get(1).contains(".") ? 2 : 1;
    return path.size() > index + 1 ? path.get(index) : "";
  }

  private static long fingerprint(ByteString key) {
    return Hashing.farmHashFingerprint64().hashBytes(key.asReadOnlyByteBuffer()).asLong();
  }
}
