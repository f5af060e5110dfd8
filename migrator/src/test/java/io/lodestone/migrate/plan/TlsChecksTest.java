package io.lodestone.migrate.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.migrate.PreflightCheck;
import io.lodestone.testkit.CertificateAuthority;
import io.lodestone.tls.PemFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TlsChecksTest {
  @Test
  void warnsOfCertificateThatMayExpireDuringMigration(@TempDir Path folder) throws Exception {
    Path file = CertificateAuthority.named("ca", folder).issueEc("root").certificate();
    Instant end = PemFiles.certificates(file).get(0).getNotAfter().toInstant();

    assertThat(TlsChecks.ofExpiry(file, end.minus(Duration.ofHours(13))).verdict())
        .isEqualTo(PreflightCheck.Verdict.FINE);
    assertThat(TlsChecks.ofExpiry(file, end.minus(Duration.ofHours(11))).verdict())
        .isEqualTo(PreflightCheck.Verdict.WARNING);
  }
}
