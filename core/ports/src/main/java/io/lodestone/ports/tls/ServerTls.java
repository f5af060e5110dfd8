package io.lodestone.ports.tls;

import io.lodestone.api.LodestoneException;
import io.lodestone.ports.config.TlsConfig;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.tls.PemFiles;
import io.lodestone.tls.ReloadedFiles;
import io.lodestone.tls.ReloadingKeyManager;
import io.lodestone.tls.ReloadingTrustManager;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509CRL;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import javax.net.ssl.X509ExtendedTrustManager;

/** Makes the TLS context of a listener. Stateless. */
public final class ServerTls {
  private static final List<String> VERSIONS = List.of("TLSv1.2", "TLSv1.3");

  /**
   * The server chooses the protocol, and prefers HTTP/1.1. curl, browsers and Prometheus offer both
   * and get HTTP/1.1; clients of gRPC offer HTTP/2 only.
   */
  private static final ApplicationProtocolConfig PROTOCOLS =
      new ApplicationProtocolConfig(
          Protocol.ALPN,
          SelectorFailureBehavior.NO_ADVERTISE,
          SelectedListenerFailureBehavior.ACCEPT,
          ApplicationProtocolNames.HTTP_1_1,
          ApplicationProtocolNames.HTTP_2);

  private ServerTls() {}

  /**
   * Reads the files that {@code config} names; empty if it does not enable TLS. The supplier must
   * be called for each connection. After a change of a file, it returns another context, since a
   * client that resumes a session with the old one would not be asked for its certificate.
   *
   * @param generated where a self-signed certificate is stored, for {@code hosts}
   */
  public static Optional<Supplier<SslContext>> context(
      TlsConfig config, Path generated, List<String> hosts) throws IOException {
    if (!config.enabled()) {
      return Optional.empty();
    }
    KeyFiles own = own(config, generated, hosts);
    List<Path> files = new ArrayList<>(List.of(own.certificate(), own.key()));
    config.trustedCa().ifPresent(files::add);
    config.revoked().ifPresent(files::add);
    return Optional.of(new ReloadedFiles<>(files, () -> make(config, own))::lastUsable);
  }

  /** Fails with a hint if a file that {@code config} names cannot be used. */
  public static void requireUsable(TlsConfig config) {
    if (config.certificate().isPresent()) {
      SslContext unused = make(config, keyFiles(config));
    }
  }

  private static SslContext make(TlsConfig config, KeyFiles own) {
    SslContextBuilder builder =
        SslContextBuilder.forServer(own.manager())
            .sslProvider(SslProvider.JDK)
            .applicationProtocolConfig(PROTOCOLS)
            .protocols(versions(config));
    if (!config.cipherSuites().isEmpty()) {
      builder.ciphers(CipherSuites.ofPlatform(config.cipherSuites()));
    }
    if (config.clientAuth() || config.trustedCa().isPresent()) {
      builder.clientAuth(ClientAuth.REQUIRE).trustManager(trust(config));
    }
    try {
      return builder.build();
    } catch (SSLException e) {
      throw new LodestoneException(
          "TLS cannot be set up: " + e.getMessage(), "check --cipher-suites and the versions", e);
    }
  }

  /** A certificate, followed by those that vouch for it, and its private key. */
  record KeyFiles(Path certificate, Path key) {
    ReloadingKeyManager manager() {
      return new ReloadingKeyManager(certificate, key);
    }
  }

  static KeyFiles own(TlsConfig config, Path generated, List<String> hosts) throws IOException {
    return config.certificate().isPresent()
        ? keyFiles(config)
        : SelfSigned.in(generated, hosts, config.validityYears());
  }

  private static KeyFiles keyFiles(TlsConfig config) {
    Path certificate = config.certificate().orElseThrow();
    Path key =
        config
            .key()
            .orElseThrow(
                () ->
                    new InvalidConfigException(
                        "--cert-file " + certificate + " has no key",
                        "pass its key with --key-file"));
    return new KeyFiles(certificate, key);
  }

  private static List<String> versions(TlsConfig config) {
    String newest = config.maxVersion().orElse(VERSIONS.get(VERSIONS.size() - 1));
    return VERSIONS.stream()
        .filter(version -> version.compareTo(config.minVersion()) >= 0)
        .filter(version -> version.compareTo(newest) <= 0)
        .toList();
  }

  /**
   * The rules for accepted certificates. As in Go, the platform's own authorities are trusted if
   * none are named.
   */
  static ClientTrust trust(TlsConfig config) {
    Optional<ReloadedFiles<X509CRL>> revoked =
        config
            .revoked()
            .map(list -> new ReloadedFiles<>(List.of(list), () -> PemFiles.revocations(list)));
    X509ExtendedTrustManager authorities =
        config.trustedCa().isPresent()
            ? new ReloadingTrustManager(config.trustedCa().get())
            : ReloadingTrustManager.ofPlatform();
    return new ClientTrust(
        authorities, revoked, config.allowedNames(), config.allowedCommonNames());
  }
}
