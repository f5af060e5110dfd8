package io.lodestone.conformance.gateway;

import java.util.List;

/**
 * One HTTP request to the gateway. Immutable.
 *
 * @param token an auth token, or empty
 * @param lines 0 to read the whole body; otherwise the response is dropped after so many lines
 * @param setup requests that the same server gets less than a second before it answers this one
 */
record Exchange(
    String method, String path, String body, String token, int lines, List<Exchange> setup) {

  static Exchange post(String path, String body) {
    return new Exchange("POST", path, body, "", 0, List.of());
  }

  static Exchange get(String path) {
    return new Exchange("GET", path, "", "", 0, List.of());
  }

  Exchange untilLines(int count) {
    return new Exchange(method, path, body, token, count, setup);
  }

  Exchange as(String someToken) {
    return new Exchange(method, path, body, someToken, lines, setup);
  }

  /** The setup may be sent several times, so it must not change the revision. */
  Exchange withinSecondOf(Exchange... requests) {
    return new Exchange(method, path, body, token, lines, List.of(requests));
  }

  @Override
  public String toString() {
    String shown = body.length() > 160 ? body.substring(0, 160) + "..." : body;
    return method + " " + path + " " + shown + (token.isEmpty() ? "" : " with token");
  }
}
