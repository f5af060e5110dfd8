package io.lodestone.ports.http;

import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * An HTTP request for a page. If the request has a body, the body is ignored. Immutable.
 *
 * @param path decoded path, without the query
 */
public record PageRequest(String method, String path, Map<String, List<String>> query) {
  private static final Pattern BROKEN_ESCAPE = Pattern.compile("%(?![0-9a-fA-F]{2})");

  /** Parses a request. As Go does, leaves out the parts of the query that cannot be read. */
  static PageRequest of(String method, String uri) {
    String[] parts = uri.split("\\?", 2);
    String query =
        parts.length == 1
            ? ""
            : Arrays.stream(parts[1].split("&", -1))
                .filter(pair -> !BROKEN_ESCAPE.matcher(pair).find())
                .collect(Collectors.joining("&"));
    QueryStringDecoder decoder = new QueryStringDecoder(parts[0] + "?" + query);
    return new PageRequest(method, decoder.path(), decoder.parameters());
  }

  /** Whether {@link #of} can read {@code uri}. */
  static boolean isReadable(String uri) {
    return !BROKEN_ESCAPE.matcher(uri.split("\\?", 2)[0]).find();
  }

  /** Whether the request reads the page. etcd's pages do not respond to HEAD. */
  public boolean isRead() {
    return method.equals("GET");
  }

  boolean has(String parameter) {
    return query.containsKey(parameter);
  }

  List<String> all(String parameter) {
    return query.getOrDefault(parameter, List.of());
  }

  /** True for {@code name=true}. */
  boolean isTrue(String parameter) {
    return all(parameter).contains("true");
  }
}
