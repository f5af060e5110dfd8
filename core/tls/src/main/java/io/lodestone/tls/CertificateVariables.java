package io.lodestone.tls;

import com.google.common.base.Splitter;
import io.lodestone.api.LodestoneException;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Reads the certificate authorities that OpenSSL's variables name: {@code SSL_CERT_FILE}, and the
 * folders in {@code SSL_CERT_DIR}. These are set for all programs of a machine, so what cannot be
 * read is left out. Stateless.
 */
@NullMarked
public final class CertificateVariables {
  private static final Logger LOG = LoggerFactory.getLogger(CertificateVariables.class);
  private static final Splitter FOLDERS =
      Splitter.on(File.pathSeparator).trimResults().omitEmptyStrings();

  private CertificateVariables() {}

  /** Trusts those authorities and the platform's. Empty if the variables name none. */
  public static Optional<ReloadingTrustManager> trust(Map<String, String> environment) {
    Set<X509Certificate> authorities = new LinkedHashSet<>();
    String file = environment.getOrDefault("SSL_CERT_FILE", "");
    if (!file.isEmpty()) {
      authorities.addAll(inFile(Path.of(file), Level.WARN));
    }
    for (String folder : FOLDERS.split(environment.getOrDefault("SSL_CERT_DIR", ""))) {
      authorities.addAll(inFolder(Path.of(folder)));
    }
    if (authorities.isEmpty()) {
      return Optional.empty();
    }
    authorities.addAll(List.of(ReloadingTrustManager.ofPlatform().getAcceptedIssuers()));
    return Optional.of(ReloadingTrustManager.of(List.copyOf(authorities)));
  }

  private static List<X509Certificate> inFolder(Path folder) {
    try (Stream<Path> files = Files.walk(folder.toRealPath())) {
      // Such folders usually have other files too.
      return files
          .filter(Files::isRegularFile)
          .flatMap(file -> inFile(file, Level.DEBUG).stream())
          .toList();
    } catch (IOException | UncheckedIOException e) {
      LOG.atWarn()
          .addKeyValue("folder", folder)
          .addKeyValue("reason", e)
          .log("skipping a folder of SSL_CERT_DIR");
      return List.of();
    }
  }

  private static List<X509Certificate> inFile(Path file, Level ifUnusable) {
    try {
      return PemFiles.certificates(file);
    } catch (LodestoneException e) {
      LOG.atLevel(ifUnusable)
          .addKeyValue("reason", e.getMessage())
          .log("skipping a file of SSL_CERT_FILE or SSL_CERT_DIR");
      return List.of();
    }
  }
}
