package io.lodestone.console.web;

import io.javalin.http.Context;
import io.javalin.http.HandlerType;
import io.lodestone.console.auth.ConsoleUser;
import io.lodestone.console.auth.LoginSessions.Session;
import io.lodestone.console.page.ConsoleRequest;
import io.lodestone.console.request.Parameters;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads a request, and keeps what is known of it for the later steps. Stateless. */
final class Exchanges {
  static final String CSRF_FIELD = "csrf";

  private static final String ADDRESS = "address";
  private static final String USER = "user";
  private static final String SESSION = "session";
  private static final String CLUSTER_REQUEST = "request";

  private Exchanges() {}

  static boolean isApi(Context http) {
    return http.path().startsWith("/api/");
  }

  static boolean isPost(Context http) {
    return http.method().equals(HandlerType.POST);
  }

  /** The query's parameters, and those of a form. Of several with one name, the last counts. */
  static Parameters parameters(Context http) {
    Map<String, String> values = new LinkedHashMap<>();
    Stream.of(
            http.queryParamMap(),
            isPost(http) ? http.formParamMap() : Map.<String, List<String>>of())
        .flatMap(map -> map.entrySet().stream())
        .forEach(entry -> entry.getValue().forEach(value -> values.put(entry.getKey(), value)));
    values.remove(CSRF_FIELD);
    return new Parameters(values);
  }

  /** Where the request comes from; behind a trusted proxy, the address of that proxy's client. */
  static String address(Context http) {
    return http.attribute(ADDRESS);
  }

  static void setAddress(Context http, String address) {
    http.attribute(ADDRESS, address);
  }

  static Optional<ConsoleUser> user(Context http) {
    return Optional.ofNullable(http.attribute(USER));
  }

  static void setUser(Context http, ConsoleUser user) {
    http.attribute(USER, user);
  }

  /** Empty if the request has a password instead, or no login at all. */
  static Optional<Session> session(Context http) {
    return Optional.ofNullable(http.attribute(SESSION));
  }

  static void setSession(Context http, Session session) {
    http.attribute(SESSION, session);
    setUser(http, session.user());
  }

  /** Empty unless the request is about a cluster that exists. */
  static Optional<ConsoleRequest> clusterRequest(Context http) {
    return Optional.ofNullable(http.attribute(CLUSTER_REQUEST));
  }

  static void setClusterRequest(Context http, ConsoleRequest request) {
    http.attribute(CLUSTER_REQUEST, request);
  }
}
