package io.lodestone.console.config;

import io.lodestone.settings.ListenAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The settings of a console. Immutable; prints without secrets.
 *
 * @param url the address in users' browsers, if it is not that of {@code listen}
 * @param spoolDirectory for the temporary files of drills and restores
 */
public record ConsoleConfig(
    InetSocketAddress listen,
    Optional<URI> url,
    Optional<ServerCertificate> tls,
    TrustedProxies proxies,
    LoginConfig login,
    Path auditLog,
    Path spoolDirectory,
    List<ClusterConfig> clusters) {
  public static final InetSocketAddress DEFAULT_LISTEN = ListenAddress.parse("127.0.0.1:9380");

  public ConsoleConfig {
    clusters = List.copyOf(clusters);
  }

  /** The PEM files with which the console serves HTTPS. */
  public record ServerCertificate(Path certificate, Path key) {}

  /** The settings for one person on this machine. */
  public static ConsoleConfig of(List<ClusterConfig> clusters, Map<String, String> environment) {
    return new ConsoleConfig(
        DEFAULT_LISTEN,
        Optional.empty(),
        Optional.empty(),
        TrustedProxies.NONE,
        LoginConfig.BY_LINK,
        defaultAuditLog(environment),
        Path.of(System.getProperty("java.io.tmpdir")),
        clusters);
  }

  static Path defaultAuditLog(Map<String, String> environment) {
    Path home = Path.of(environment.getOrDefault("HOME", System.getProperty("user.home")));
    return Optional.ofNullable(environment.get("XDG_STATE_HOME"))
        .map(Path::of)
        .filter(Path::isAbsolute)
        .orElse(home.resolve(".local/state"))
        .resolve("lodestone/console-audit.jsonl");
  }

  public ConsoleConfig withListen(InetSocketAddress address) {
    return new ConsoleConfig(address, url, tls, proxies, login, auditLog, spoolDirectory, clusters);
  }

  public ConsoleConfig withAuditLog(Path file) {
    return new ConsoleConfig(listen, url, tls, proxies, login, file, spoolDirectory, clusters);
  }

  /** Whether browsers reach the console by HTTPS, its own or that of a proxy. */
  public boolean isSecure() {
    return url.map(known -> known.getScheme().equals("https")).orElse(tls.isPresent());
  }
}
