package io.lodestone.operator.restore;

import com.google.common.base.Ascii;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import io.lodestone.operator.crd.EtcdRestoreSpec;
import io.lodestone.operator.crd.EtcdRestoreStatus.KeyNames;
import io.lodestone.restore.keys.KeyDifference;
import io.lodestone.restore.keys.KeyDifference.Kind;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Keeps as many names of the keys that differ as a status has room for. Confined to one thread. */
final class KeyNameSample {
  private static final int MAX_NAME_CHARS = 200;

  private final Map<Kind, List<String>> names = new EnumMap<>(Kind.class);

  void add(KeyDifference difference) {
    List<String> ofKind = names.computeIfAbsent(difference.kind(), kind -> new ArrayList<>());
    if (ofKind.size() < KeyNames.MAX) {
      ofKind.add(name(difference.key()));
    }
  }

  void clear() {
    names.clear();
  }

  /** Returns a key as text, shortened for a status. */
  static String name(ByteString key) {
    return Ascii.truncate(KeyText.of(key), MAX_NAME_CHARS, "...");
  }

  /** The names, by what a restore with these options does with their keys. */
  KeyNames byResult(EtcdRestoreSpec.IntoKeys options) {
    return new KeyNames(
        of(Kind.MISSING),
        written(Kind.UNDONE, options.overwrite() ? of(Kind.CHANGED) : List.of()),
        written(Kind.ADDED, options.deleteExtra() ? of(Kind.EXTRA) : List.of()),
        options.overwrite() ? List.of() : of(Kind.CHANGED),
        of(Kind.LEASED));
  }

  private List<String> written(Kind undone, List<String> others) {
    return Stream.concat(of(undone).stream(), others.stream()).limit(KeyNames.MAX).toList();
  }

  private List<String> of(Kind kind) {
    return List.copyOf(names.getOrDefault(kind, List.of()));
  }
}
