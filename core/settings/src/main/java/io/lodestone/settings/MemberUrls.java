package io.lodestone.settings;

import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Parses URLs of members as etcd's flags take them. Refuses wrong ones in etcd's words. Stateless.
 */
public final class MemberUrls {
  private static final Set<String> SCHEMES = Set.of("http", "https", "unix", "unixs");
  private static final String CLUSTER_HINT =
      "list every member: m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380";

  /**
   * {@link URI} accepts no underscore in a host, and then returns no port either; containers have
   * such names.
   */
  private static final Pattern UNDERSCORED =
      Pattern.compile("[A-Za-z0-9.-]*_[A-Za-z0-9._-]*:[0-9]{1,5}");

  private MemberUrls() {}

  /**
   * The host and the port of {@code url}, not resolved. An IPv6 address has no brackets. Fails with
   * a hint for URLs at which members cannot reach each other.
   */
  public static InetSocketAddress address(URI url) {
    if (!String.valueOf(url.getScheme()).startsWith("http") || !hasPort(url)) {
      throw new InvalidConfigException(
          "members cannot reach each other at " + url, "use http://<host>:<port>, or https");
    }
    if (url.getHost() != null) {
      String host = url.getHost().replaceAll("[\\[\\]]", "");
      return InetSocketAddress.createUnresolved(host, url.getPort());
    }
    String authority = url.getRawAuthority();
    int colon = authority.lastIndexOf(':');
    return InetSocketAddress.createUnresolved(
        authority.substring(0, colon), Integer.parseInt(authority.substring(colon + 1)));
  }

  /** Whether {@code url} names a port; {@link URI} does not know it if it rejects the host. */
  public static boolean hasPort(URI url) {
    return url.getPort() >= 0
        || UNDERSCORED.matcher(String.valueOf(url.getRawAuthority())).matches();
  }

  /**
   * Reads each of {@code urls}.
   *
   * @param flag named by errors, without dashes
   */
  public static List<URI> parse(List<String> urls, String flag) {
    return urls.stream().map(text -> parse(text, flag)).toList();
  }

  private static URI parse(String text, String flag) {
    try {
      return parse(text);
    } catch (URISyntaxException e) {
      throw new InvalidConfigException(
          "invalid value \"" + text + "\" for flag -" + flag + ": " + e.getReason(),
          "use URLs such as http://127.0.0.1:2379, separated by commas");
    }
  }

  /** Parses one URL. The reason in the exception is etcd's message. */
  private static URI parse(String text) throws URISyntaxException {
    URI url;
    try {
      url = new URI(text);
    } catch (URISyntaxException e) {
      throw new URISyntaxException(text, "parse error");
    }
    if (url.getScheme() == null || !SCHEMES.contains(url.getScheme())) {
      throw new URISyntaxException(text, "URL scheme must be http, https, unix, or unixs: " + text);
    }
    if (url.getScheme().startsWith("http") && !hasPort(url)) {
      throw new URISyntaxException(
          text, "URL address does not have the form \"host:port\": " + text);
    }
    if (url.getPath() != null && !url.getPath().isEmpty() && url.getScheme().startsWith("http")) {
      throw new URISyntaxException(text, "URL must not contain a path: " + text);
    }
    return url;
  }

  /**
   * Reads {@code --initial-cluster}: {@code name=url,name=url}, with or without blanks after the
   * commas; a member with several URLs is named once for each.
   */
  public static Map<String, List<String>> cluster(String text) {
    Map<String, List<String>> members = new LinkedHashMap<>();
    Set<String> urls = new HashSet<>();
    for (String item : Lists.parse(text)) {
      int equals = item.indexOf('=');
      String name = item.substring(0, Math.max(equals, 0)).strip();
      if (name.isEmpty()) {
        throw new InvalidConfigException(
            "--initial-cluster has \"" + item + "\", which is not name=url", CLUSTER_HINT);
      }
      String url = item.substring(equals + 1).strip();
      try {
        URI unused = parse(url);
      } catch (URISyntaxException e) {
        throw new InvalidConfigException(
            "--initial-cluster has an invalid URL for member " + name + ": " + e.getReason(),
            CLUSTER_HINT);
      }
      if (!urls.add(url)) {
        throw new InvalidConfigException(
            "--initial-cluster has the URL " + url + " twice", CLUSTER_HINT);
      }
      members.computeIfAbsent(name, any -> new ArrayList<>()).add(url);
    }
    return members;
  }
}
