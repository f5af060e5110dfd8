package io.lodestone.backup.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.testkit.CertificateAuthority;
import java.io.ByteArrayInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CertificateExpiryTest {
  @Test
  void warnsTwoWeeksAhead(@TempDir Path folder) throws Exception {
    Path file = CertificateAuthority.named("ca", folder).issueEc("agent").certificate();
    X509Certificate certificate =
        (X509Certificate)
            CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(Files.readAllBytes(file)));
    Instant end = certificate.getNotAfter().toInstant();
    Optional<Path> missing = Optional.of(folder.resolve("missing"));

    assertThat(
            CertificateExpiry.warnings(Optional.of(file), missing, end.minus(Duration.ofDays(15))))
        .isEmpty();
    assertThat(
            CertificateExpiry.warnings(Optional.of(file), missing, end.minus(Duration.ofDays(13))))
        .containsExactly("the certificate in " + file + " expires at " + end);
    assertThat(CertificateExpiry.warnings(missing, Optional.of(file), end.plusSeconds(1)))
        .singleElement()
        .asString()
        .contains("expired at");
  }
}
