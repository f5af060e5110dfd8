package io.lodestone.console.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import java.net.URLEncoder;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.StringJoiner;

/**
 * A path of the console with query parameters. Immutable.
 *
 * @param parameters their texts, not yet encoded
 */
public record Link(String path, Map<String, String> parameters) {
  public static Link to(String path) {
    return new Link(path, Map.of());
  }

  /** The link with one more parameter; without that parameter if the value is empty. */
  public Link with(String name, Object value) {
    String text = value instanceof ByteString key ? KeyText.of(key) : value.toString();
    Map<String, String> more = new LinkedHashMap<>(parameters);
    if (text.isEmpty()) {
      more.remove(name);
    } else {
      more.put(name, text);
    }
    return new Link(path, Collections.unmodifiableMap(more));
  }

  public Link without(String name) {
    return with(name, "");
  }

  /** The URL without scheme and host. */
  public String href() {
    StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
    parameters.forEach((name, value) -> query.add(encoded(name) + "=" + encoded(value)));
    return path + query;
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, UTF_8).replace("%2F", "/");
  }
}
