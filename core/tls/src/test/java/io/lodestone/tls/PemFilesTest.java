package io.lodestone.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.api.LodestoneException;
import io.lodestone.settings.TextFile;
import io.lodestone.testkit.CertificateAuthority;
import io.lodestone.testkit.CertificateAuthority.Identity;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Certificates and keys as people keep them. */
final class PemFilesTest {
  @TempDir private Path folder;
  private Identity identity;

  @BeforeEach
  void issue() throws Exception {
    identity = CertificateAuthority.named("authority", folder).issueRsa("member");
  }

  private Path save(String text, Charset charset) throws IOException {
    return Files.write(folder.resolve("both.pem"), text.getBytes(charset));
  }

  /** As `cat`, openssl's -text and PowerShell make them. */
  @Test
  void readsCertificateAndKeyFromOneFileWithOtherText() throws Exception {
    String certificate = Files.readString(identity.certificate());
    String key = Files.readString(identity.key());
    String other = "-----BEGIN DH PARAMETERS-----\nAAAA\n-----END DH PARAMETERS-----\n";
    for (Charset charset :
        List.of(StandardCharsets.ISO_8859_1, StandardCharsets.UTF_8, StandardCharsets.UTF_16)) {
      for (String both : List.of(key + other + certificate, other + certificate + key)) {
        Path file =
            save("Inhaber: G\u00e4rtnerei\r\n" + both.replace("\n", "\r\n") + "Ende\r\n", charset);
        assertThat(PemFiles.certificates(file))
            .isEqualTo(PemFiles.certificates(identity.certificate()));
        assertThat(PemFiles.privateKey(file)).isEqualTo(PemFiles.privateKey(identity.key()));
      }
    }
  }

  @Test
  void explainsHowToConvertCertificateInDer() throws Exception {
    byte[] der = PemFiles.certificates(identity.certificate()).get(0).getEncoded();
    Path file = Files.write(folder.resolve("certificate.der"), der);
    assertThatThrownBy(() -> PemFiles.certificates(file))
        .isInstanceOfSatisfying(
            LodestoneException.class, e -> assertThat(e.hint()).contains("-inform der"));
  }

  @Test
  void aHugeOrEndlessFileIsRefusedWithoutFillingTheHeap() throws Exception {
    Path huge = folder.resolve("snapshot.db");
    try (RandomAccessFile sparse = new RandomAccessFile(huge.toFile(), "rw")) {
      sparse.setLength(1L << 30);
    }
    for (Path file : List.of(huge, Path.of("/dev/zero"))) {
      List<Function<Path, Object>> readers =
          List.of(
              PemFiles::certificates,
              PemFiles::privateKey,
              PemFiles::revocations,
              secret -> TextFile.secret(secret, secret.toString()));
      for (Function<Path, Object> reader : readers) {
        assertThatThrownBy(() -> reader.apply(file))
            .hasMessageContainingAll(file.toString(), "larger than 16 MiB");
      }
    }
  }

  /** Bytes that changed on their way, and a file that somebody has cut. */
  @Test
  void anyDamagedFileIsReadOrNamed() throws Exception {
    byte[] both =
        (Files.readString(identity.certificate()) + Files.readString(identity.key()))
            .getBytes(StandardCharsets.US_ASCII);
    byte[] der = PemFiles.certificates(identity.certificate()).get(0).getEncoded();
    Random random = new Random(38);
    Path file = folder.resolve("damaged");
    for (int i = 0; i < 600; i++) {
      byte[] whole = random.nextInt(4) == 0 ? der : both;
      byte[] damaged = Arrays.copyOf(whole, whole.length - random.nextInt(2) * random.nextInt(400));
      for (int slips = random.nextInt(3); slips >= 0; slips--) {
        damaged[random.nextInt(damaged.length)] = (byte) random.nextInt(256);
      }
      Files.write(file, damaged);
      for (Function<Path, Object> reader :
          List.<Function<Path, Object>>of(
              PemFiles::certificates, PemFiles::privateKey, PemFiles::revocations)) {
        try {
          assertThat(reader.apply(file)).isNotNull();
        } catch (LodestoneException e) {
          assertThat(e).hasMessageContaining(file.toString());
        }
      }
    }
  }

  @Test
  void aFileWithoutThemIsNamed() throws Exception {
    String key = Files.readString(identity.key());
    Path none = folder.resolve("none");
    assertThatThrownBy(() -> PemFiles.certificates(none))
        .hasMessage("certificate file " + none + " cannot be read: no such file or directory");
    assertThatThrownBy(() -> PemFiles.certificates(identity.key()))
        .isInstanceOf(LodestoneException.class)
        .hasMessageContaining(identity.key() + " cannot be read: it contains none");
    assertThatThrownBy(() -> PemFiles.privateKey(identity.certificate()))
        .isInstanceOf(LodestoneException.class)
        .hasMessageContaining("contains no unencrypted private key");
    for (String broken : List.of("", "text", key.substring(0, 200), key.replace("M", "?"))) {
      Path file = save(broken, StandardCharsets.UTF_8);
      assertThatThrownBy(() -> PemFiles.certificates(file)).isInstanceOf(LodestoneException.class);
      assertThatThrownBy(() -> PemFiles.privateKey(file)).isInstanceOf(LodestoneException.class);
    }
  }
}
