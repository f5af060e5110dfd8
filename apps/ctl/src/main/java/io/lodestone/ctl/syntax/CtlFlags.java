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
public final class CtlFlags {
  public static final CtlFlags NONE = new CtlFlags(Map.of());

  private final Map<CtlFlag, ByteString> given;

  private CtlFlags(Map<CtlFlag, ByteString> given) {
    this.given = given;
  }

  /**
   * Sets a flag, or adds to a list.
   *
   * @throws IllegalArgumentException if the value does not fit the flag's kind
   */
  public CtlFlags with(CtlFlag flag, ByteString value) {
    flag.kind().check(value.toStringUtf8());
    Map<CtlFlag, ByteString> more = new HashMap<>(given);
    boolean adds = flag.kind() == CtlFlag.Kind.LIST && has(flag);
    more.put(flag, adds ? bytes(flag).concat(ByteString.copyFromUtf8(",")).concat(value) : value);
    return new CtlFlags(more);
  }

  public CtlFlags with(CtlFlag flag, String value) {
    return with(flag, ByteString.copyFromUtf8(value));
  }

  public CtlFlags without(CtlFlag flag) {
    Map<CtlFlag, ByteString> fewer = new HashMap<>(given);
    fewer.remove(flag);
    return new CtlFlags(fewer);
  }

  /** These values, and those of {@code defaults} for the flags that were not given. */
  public CtlFlags over(CtlFlags defaults) {
    Map<CtlFlag, ByteString> all = new HashMap<>(defaults.given);
    all.putAll(given);
    return new CtlFlags(all);
  }

  public boolean has(CtlFlag flag) {
    return given.containsKey(flag);
  }

  public boolean hasSecret() {
    return given.keySet().stream().anyMatch(flag -> flag.kind() == CtlFlag.Kind.SECRET);
  }

  public ByteString bytes(CtlFlag flag) {
    return has(flag) ? given.get(flag) : ByteString.copyFromUtf8(flag.byDefault());
  }

  public String text(CtlFlag flag) {
    return bytes(flag).toStringUtf8();
  }

  /** The value, unless it is the empty text. */
  public Optional<String> nonEmpty(CtlFlag flag) {
    return Optional.of(text(flag)).filter(value -> !value.isEmpty());
  }

  public boolean isOn(CtlFlag flag) {
    return GoValues.parseBoolean(text(flag));
  }

  public long number(CtlFlag flag) {
    return GoValues.parseInteger(text(flag));
  }

  public Duration duration(CtlFlag flag) {
    return GoDurations.parse(text(flag));
  }

  /** The items of a list, without the blanks and the quotes around them. */
  public List<String> items(CtlFlag flag) {
    return Splitter.on(',')
        .trimResults()
        .omitEmptyStrings()
        .splitToList(text(flag).replace("\"", ""));
  }
}
