package io.lodestone.migrate.lockstep;

import com.google.protobuf.ByteString;
import io.lodestone.api.mvccpb.KeyValue;
import java.util.Collection;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Names the temporary keys of a {@link HistorySynthesizer}. The synthesizer has to make every
 * revision, and to fill every position within a revision, even if no key of the source belongs
 * there. It then puts a temporary key: {@code <prefix>pad} to make a revision, and {@code
 * <prefix>N} to fill position {@code N} within one. Confined to the replaying thread.
 */
final class PaddingKeys {
  private static final ByteString NAME = ByteString.copyFromUtf8("lodestone-forging/");
  private static final ByteString MORE = ByteString.copyFromUtf8("~");

  private final ByteString prefix;
  private final TreeSet<ByteString> live =
      new TreeSet<>(ByteString.unsignedLexicographicalComparator());
  private Optional<KeyValue> pad = Optional.empty();

  private PaddingKeys(ByteString prefix) {
    this.prefix = prefix;
  }

  /** Whether our keys have to be named differently because of {@code key}. */
  static boolean isAlike(ByteString key) {
    int tildes = 0;
    while (tildes < key.size() && key.byteAt(tildes) == MORE.byteAt(0)) {
      tildes++;
    }
    return key.substring(tildes).startsWith(NAME);
  }

  /**
   * Chooses names that no key of the source begins with.
   *
   * @param source the source's keys for which {@link #isAlike} is true
   * @param present the destination's keys, perhaps with padding keys of an earlier attempt
   */
  static PaddingKeys unlike(Collection<ByteString> source, Collection<KeyValue> present) {
    ByteString prefix = NAME;
    while (anyBeginsWith(source, prefix)) {
      prefix = MORE.concat(prefix);
    }
    PaddingKeys pads = new PaddingKeys(prefix);
    for (KeyValue found : present) {
      if (pads.contains(found.getKey())) {
        pads.live.add(found.getKey());
        pads.pad = found.getKey().equals(pads.pad()) ? Optional.of(found) : pads.pad;
      }
    }
    return pads;
  }

  private static boolean anyBeginsWith(Collection<ByteString> keys, ByteString prefix) {
    return keys.stream().anyMatch(key -> key.startsWith(prefix));
  }

  boolean contains(ByteString key) {
    return key.startsWith(prefix);
  }

  /** The key for complete revisions. */
  ByteString pad() {
    return prefix.concat(ByteString.copyFromUtf8("pad"));
  }

  /** The key for complete revisions as it was when the synthesis began; empty if there was none. */
  Optional<KeyValue> found() {
    return pad;
  }

  /** The key for position {@code place} in a revision. */
  ByteString filler(int place) {
    return prefix.concat(ByteString.copyFromUtf8(Integer.toString(place)));
  }

  void putAt(ByteString key) {
    live.add(key);
  }

  /** The padding keys on the destination, in ascending order. */
  Collection<ByteString> live() {
    return live;
  }
}
