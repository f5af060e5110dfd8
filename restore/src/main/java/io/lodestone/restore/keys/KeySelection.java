package io.lodestone.restore.keys;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.KeyText;
import io.lodestone.api.LodestoneException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The keys to restore and their new names. Selected are the keys in {@code keys}, and all keys that
 * begin with one of {@code prefixes}. Immutable.
 *
 * @param renames replace the beginning of a key. If several match a key, the longest one counts; a
 *     key that none matches keeps its name
 */
public record KeySelection(List<ByteString> keys, List<ByteString> prefixes, List<Rename> renames) {

  /** Keys that begin with {@code from} begin with {@code to} instead. */
  public record Rename(ByteString from, ByteString to) {}

  public KeySelection {
    keys = List.copyOf(keys);
    prefixes = List.copyOf(prefixes);
    renames =
        renames.stream()
            .sorted(Comparator.comparingInt((Rename rename) -> rename.from().size()).reversed())
            .toList();
  }

  /** Selects the keys that begin with this text, in UTF-8, under their own names. */
  public static KeySelection prefix(String prefix) {
    return prefix(ByteString.copyFromUtf8(prefix));
  }

  /** Selects the keys that begin with these bytes, under their own names. */
  public static KeySelection prefix(ByteString prefix) {
    return new KeySelection(List.of(), List.of(prefix), List.of());
  }

  /** The selected keys, under their old names. */
  public List<KeyRange> ranges() {
    return Stream.concat(
            keys.stream().map(KeyRange::single), prefixes.stream().map(KeyRange::prefix))
        .toList();
  }

  public boolean contains(ByteString key) {
    return keys.contains(key) || prefixes.stream().anyMatch(key::startsWith);
  }

  /**
   * Fails if a selected key or prefix is not below {@code kept}, since the source has no other
   * keys.
   */
  void requireBelow(ByteString kept) {
    Stream.concat(keys.stream(), prefixes.stream())
        .filter(meant -> !meant.startsWith(kept))
        .findFirst()
        .ifPresent(
            meant -> {
              throw new LodestoneException(
                  "the source contains only the keys that begin with '"
                      + KeyText.of(kept)
                      + "', which does not cover '"
                      + KeyText.of(meant)
                      + "'",
                  "choose keys and prefixes under that prefix");
            });
  }

  /** The name that {@code key} gets. */
  public ByteString renamed(ByteString key) {
    return renames.stream()
        .filter(rename -> key.startsWith(rename.from()))
        .findFirst()
        .map(rename -> moved(key, rename.from(), rename.to()))
        .orElse(key);
  }

  /** The selected names that would become {@code name}; more than one is a clash. */
  List<ByteString> origins(ByteString name) {
    Stream<ByteString> moved =
        renames.stream()
            .filter(rename -> name.startsWith(rename.to()))
            .map(rename -> moved(name, rename.to(), rename.from()));
    return Stream.concat(Stream.of(name), moved)
        .distinct()
        .filter(origin -> contains(origin) && renamed(origin).equals(name))
        .toList();
  }

  /** Prefixes in the target that contain all keys that were selected by a prefix. */
  List<ByteString> targetPrefixes() {
    Stream<ByteString> whole = prefixes.stream().map(this::renamed);
    Stream<ByteString> inner =
        renames.stream()
            .filter(rename -> prefixes.stream().anyMatch(rename.from()::startsWith))
            .map(Rename::to);
    List<ByteString> all = Stream.concat(whole, inner).distinct().toList();
    return all.stream().filter(prefix -> !isInside(prefix, all)).toList();
  }

  private static boolean isInside(ByteString prefix, List<ByteString> all) {
    return all.stream().anyMatch(other -> !other.equals(prefix) && prefix.startsWith(other));
  }

  private static ByteString moved(ByteString key, ByteString from, ByteString to) {
    return to.concat(key.substring(from.size()));
  }

  /** Another selected name that would also become {@code into}, if any. */
  Optional<ByteString> clashing(ByteString key, ByteString into) {
    return origins(into).stream().filter(other -> !other.equals(key)).findFirst();
  }
}
