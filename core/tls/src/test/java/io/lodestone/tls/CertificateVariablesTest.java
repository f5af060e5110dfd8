package io.lodestone.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.testkit.CertificateAuthority;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CertificateVariablesTest {
  @TempDir Path folder;

  private Path authority(String name) throws Exception {
    return CertificateAuthority.named(name, Files.createDirectory(folder.resolve(name))).caFile();
  }

  @Test
  void theFileAndAllFoldersAreTrustedBesideThePlatformsAuthorities() throws Exception {
    Path named = authority("named");
    Path first = authority("first");
    Path linked = authority("linked");
    Files.writeString(first.resolveSibling("README"), "no certificate");
    String folders =
        String.join(
            File.pathSeparator,
            first.getParent().toString(),
            folder.resolve("missing").toString(),
            "",
            Files.createSymbolicLink(folder.resolve("link"), linked.getParent()).toString());

    X509Certificate[] trusted =
        CertificateVariables.trust(
                Map.of("SSL_CERT_FILE", named.toString(), "SSL_CERT_DIR", folders))
            .orElseThrow()
            .getAcceptedIssuers();

    List<X509Certificate> expected =
        new ArrayList<>(List.of(ReloadingTrustManager.ofPlatform().getAcceptedIssuers()));
    List.of(named, first, linked).forEach(file -> expected.addAll(PemFiles.certificates(file)));
    assertThat(trusted).containsExactlyInAnyOrderElementsOf(expected);
  }

  @Test
  void variablesWithoutCertificatesChangeNothing() throws Exception {
    Path empty = Files.createFile(folder.resolve("empty"));
    for (Path file : List.of(empty, folder.resolve("missing"), folder)) {
      assertThat(CertificateVariables.trust(Map.of("SSL_CERT_FILE", file.toString()))).isEmpty();
    }
    assertThat(CertificateVariables.trust(Map.of("SSL_CERT_FILE", "", "SSL_CERT_DIR", "")))
        .isEmpty();
    assertThat(CertificateVariables.trust(Map.of())).isEmpty();
  }
}
