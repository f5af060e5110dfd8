package io.lodestone.ctl.syntax;

import com.google.common.base.Splitter;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The flags that were given, with values that fit their kinds. Other flags have their defaults.
 * Immutable.
 */
public final class FlagValues {
  public static final FlagValues NONE = new FlagValues(Map.of());

  private final Map<Flag, ByteString> given;

  private FlagValues(Map<Flag, ByteString> given) {
    this.given = given;
  }

  /**
   * Sets a flag, or adds to a list.
   *
   * @throws IllegalArgumentException if the value does not fit the flag's kind
   */
  public FlagValues with(Flag flag, ByteString value) {
    flag.kind().check(value.toStringUtf8());
    Map<Flag, ByteString> more = new HashMap<>(given);
    boolean adds = flag.kind() == Flag.Kind.LIST && has(flag);
    more.put(flag, adds ? bytes(flag).concat(ByteString.copyFromUtf8(",")).concat(value) : value);
    return new FlagValues(more);
  }

  public FlagValues with(Flag flag, String value) {
    return with(flag, ByteString.copyFromUtf8(value));
  }

  public FlagValues without(Flag flag) {
    Map<Flag, ByteString> fewer = new HashMap<>(given);
    fewer.remove(flag);
    return new FlagValues(fewer);
  }

  /** These values, and those of {@code defaults} for the flags that were not given. */
  public FlagValues over(FlagValues defaults) {
    Map<Flag, ByteString> all = new HashMap<>(defaults.given);
    all.putAll(given);
    return new FlagValues(all);
  }

  public boolean has(Flag flag) {
    return given.containsKey(flag);
  }

  public boolean hasSecret() {
    return given.keySet().stream().anyMatch(flag -> flag.kind() == Flag.Kind.SECRET);
  }

  public ByteString bytes(Flag flag) {
    return has(flag) ? given.get(flag) : ByteString.copyFromUtf8(flag.byDefault());
  }

  public String text(Flag flag) {
    return bytes(flag).toStringUtf8();
  }

  /** The value, unless it is the empty text. */
  public Optional<String> nonEmpty(Flag flag) {
    return Optional.of(text(flag)).filter(value -> !value.isEmpty());
  }

  public boolean isOn(Flag flag) {
    return GoValues.parseBoolean(text(flag));
  }

  public long number(Flag flag) {
    return GoValues.parseInteger(text(flag));
  }

  public Duration duration(Flag flag) {
    return GoDurations.parse(text(flag));
  }

  /** The items of a list, without the blanks and the quotes around them. */
  public List<String> items(Flag flag) {
    return Splitter.on(',')
        .trimResults()
        .omitEmptyStrings()
        .splitToList(text(flag).replace("\"", ""));
  }
}
