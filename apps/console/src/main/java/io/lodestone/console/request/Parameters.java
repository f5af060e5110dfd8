package io.lodestone.console.request;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import io.lodestone.api.LodestoneException;
import io.lodestone.console.text.Formats;
import io.lodestone.settings.Booleans;
import io.lodestone.settings.Numbers;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The parameters of a request's query and form. A malformed one is refused by its name. */
public record Parameters(Map<String, String> values) {
  public Parameters {
    values = Collections.unmodifiableMap(new LinkedHashMap<>(values));
  }

  /** The text as it was sent; empty if it is missing. */
  public String raw(String name) {
    return values.getOrDefault(name, "");
  }

  /** The text without blanks at its ends; empty if nothing else is left. */
  public Optional<String> text(String name) {
    return Optional.of(raw(name).strip()).filter(text -> !text.isEmpty());
  }

  public String required(String name) {
    return text(name).orElseThrow(() -> missing(name));
  }

  /** A key or prefix as commands take it, with {@code \xHH} for a byte; empty if it is missing. */
  public ByteString bytes(String name) {
    return parsed(name, keyText(name), KeyText::parse).orElse(ByteString.EMPTY);
  }

  public ByteString key(String name) {
    return parsed(name, keyText(name), KeyText::parse).orElseThrow(() -> missing(name));
  }

  /** Nothing is stripped from a key, since that would name another. */
  private Optional<String> keyText(String name) {
    return Optional.of(raw(name)).filter(text -> !text.isEmpty());
  }

  /** A whole number that is not negative. */
  public Optional<Long> number(String name) {
    return value(name, text -> Numbers.between(0, Long.MAX_VALUE - 1, text));
  }

  public long requiredNumber(String name) {
    return number(name).orElseThrow(() -> missing(name));
  }

  public boolean flag(String name) {
    return value(name, Booleans::required).orElse(false);
  }

  /** One of the constants of {@code type}, by its {@link Formats#token}. */
  public <E extends Enum<E>> Optional<E> choice(String name, Class<E> type) {
    List<E> all = List.of(type.getEnumConstants());
    List<String> tokens = all.stream().map(Formats::token).toList();
    if (text(name).filter(text -> !tokens.contains(text)).isPresent()) {
      throw RequestException.invalid(
          name + ": '" + raw(name) + "' is not a valid value",
          "use one of " + String.join(", ", tokens));
    }
    return text(name).map(text -> all.get(tokens.indexOf(text)));
  }

  public <T> Optional<T> value(String name, Function<String, T> parser) {
    return parsed(name, text(name), parser);
  }

  private static <T> Optional<T> parsed(
      String name, Optional<String> text, Function<String, T> parser) {
    try {
      return text.map(parser);
    } catch (LodestoneException e) {
      throw RequestException.invalid(name + ": " + e.getMessage(), e.hint());
    }
  }

  private static RequestException missing(String name) {
    return RequestException.invalid(name + " is missing", "fill it in and try again");
  }
}
