package io.lodestone.ports.http;

import java.util.Map;
import java.util.Optional;

/**
 * Finds the {@link HttpPage} for a path. A page whose path ends in {@code /} also answers for
 * everything below that path. Immutable.
 */
public final class HttpPages {
  private final Map<String, HttpPage> pages;

  public HttpPages(Map<String, HttpPage> pages) {
    this.pages = Map.copyOf(pages);
  }

  Optional<HttpPage> at(String path) {
    HttpPage exact = pages.get(path);
    if (exact != null) {
      return Optional.of(exact);
    }
    int slash = path.indexOf('/', 1);
    return slash < 0
        ? Optional.empty()
        : Optional.ofNullable(pages.get(path.substring(0, slash + 1)));
  }
}
