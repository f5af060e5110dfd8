package io.lodestone.restore.drill;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.repository.files.KeptFile;
import io.lodestone.restore.machine.Installation;
import io.lodestone.testkit.CertificateAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CertificateCheckTest {
  @TempDir Path folder;
  private final Map<String, Path> files = new TreeMap<>();
  private CertificateAuthority authority;

  @BeforeEach
  void issue() throws Exception {
    authority = CertificateAuthority.named("ca", folder);
    files.put("/ca.crt", authority.caFile());
    keep("/member", authority.issueEc("member"));
    keep("/api", authority.issuePkcs8("api"));
  }

  private void keep(String name, CertificateAuthority.Identity identity) {
    files.put(name + ".crt", identity.certificate());
    files.put(name + ".key", identity.key());
  }

  private RehearsalCheck check() throws IOException {
    List<KeptFile> kept = new ArrayList<>();
    for (Map.Entry<String, Path> file : files.entrySet()) {
      kept.add(
          new KeptFile(
              file.getKey(),
              "root",
              "root",
              0600,
              Optional.of(
                  Base64.getEncoder().encodeToString(Files.readAllBytes(file.getValue())))));
    }
    return new CertificateCheck(Instant.now())
        .run(
            "check",
            kept,
            Optional.of(
                new Installation.ClientAccess(
                    "",
                    Optional.of("/ca.crt"),
                    Optional.of("/member.crt"),
                    Optional.of("/member.key"),
                    false)));
  }

  @Test
  void failsOnKeyOfAnotherCertificate() throws Exception {
    files.put("/api.key", authority.issueEc("other").key());
    assertThat(check())
        .isEqualTo(
            RehearsalCheck.failed(
                "check", "/api.crt: its private key is missing or belongs to another certificate"));
  }

  @Test
  void failsOnWrongKeyOfCa() throws Exception {
    files.put("/ca.key", authority.issueEc("other").key());
    assertThat(check().detail()).startsWith("/ca.crt: its private key");
  }

  @Test
  void failsOnRegeneratedCaWithSameName() throws Exception {
    files.put("/ca.crt", CertificateAuthority.named("ca", folder).caFile());
    assertThat(check())
        .isEqualTo(
            RehearsalCheck.failed(
                "check",
                "/api.crt: not signed by the kept CA CN=ca; /member.crt: not signed by /ca.crt"));
  }

  @Test
  @Tag("slow")
  @Tag("ci")
  void passesAndNamesCertificateOfPublicCa() throws Exception {
    keep("/api", CertificateAuthority.named("public", folder).issueRsa("api"));
    assertThat(check().result()).isEqualTo(RehearsalCheck.Result.PASSED);
    assertThat(check().detail()).endsWith("no kept CA to verify /api.crt");
  }
}
