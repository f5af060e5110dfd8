package io.lodestone.proxy.traffic;

import io.lodestone.api.KeyText;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.settings.Numbers;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * One limit for each client: a default, and exceptions by name. 0 means no limit. Immutable.
 *
 * @param byClient keys as in the metrics, such as {@code user:alice}
 */
public record ClientLimit(long fallback, Map<String, Long> byClient) {
  public static final ClientLimit NONE = new ClientLimit(0, Map.of());

  private static final Pattern CLIENT = Pattern.compile("(cert|user|addr):.+");

  public ClientLimit {
    byClient = Map.copyOf(byClient);
  }

  /**
   * Reads values of the form {@code N} or {@code CLIENT=N}. Of two for the same client, the last
   * wins.
   */
  public static ClientLimit parse(List<String> values) {
    long fallback = 0;
    Map<String, Long> byClient = new HashMap<>();
    for (String value : values) {
      int equals = value.lastIndexOf('=');
      long limit = Numbers.between(0, Integer.MAX_VALUE, value.substring(equals + 1));
      if (equals < 0) {
        fallback = limit;
      } else {
        byClient.put(client(value.substring(0, equals).strip()), limit);
      }
    }
    return new ClientLimit(fallback, byClient);
  }

  private static String client(String name) {
    if (!CLIENT.matcher(name).matches()) {
      throw new InvalidConfigException(
          "'" + KeyText.visible(name) + "' does not identify a client",
          "write cert:NAME, user:NAME or addr:IP, as shown by 'lodestone inspect requests'");
    }
    return name;
  }

  long of(String client) {
    return byClient.getOrDefault(client, fallback);
  }
}
