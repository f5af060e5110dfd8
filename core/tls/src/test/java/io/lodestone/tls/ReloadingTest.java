package io.lodestone.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.api.LodestoneException;
import io.lodestone.testkit.CertificateAuthority;
import io.lodestone.testkit.CertificateAuthority.Identity;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A listener whose files are replaced while it runs, by handshakes of the JDK with itself. */
final class ReloadingTest {
  @TempDir private Path folder;
  private CertificateAuthority authority;
  private Identity shown;
  private ReloadingKeyManager keys;
  private ReloadingTrustManager trust;
  private final ExecutorService accepting = Executors.newSingleThreadExecutor();

  @BeforeEach
  void read() throws Exception {
    authority = CertificateAuthority.named("authority", folder);
    shown = authority.issuePkcs8("shown");
    keys = new ReloadingKeyManager(shown.certificate(), shown.key());
    trust = new ReloadingTrustManager(authority.caFile());
  }

  @AfterEach
  void stop() {
    accepting.shutdownNow();
  }

  /** The number of the certificate that the listener shows. */
  private BigInteger handshake() throws Exception {
    SSLContext server = SSLContext.getInstance("TLS");
    server.init(new KeyManager[] {keys}, null, null);
    SSLContext client = SSLContext.getInstance("TLS");
    client.init(null, new TrustManager[] {trust}, null);
    InetAddress here = InetAddress.getLoopbackAddress();
    try (SSLServerSocket listener =
        (SSLServerSocket) server.getServerSocketFactory().createServerSocket(0, 1, here)) {
      Future<?> accepted = accepting.submit(() -> accept(listener));
      try (SSLSocket socket =
          (SSLSocket) client.getSocketFactory().createSocket(here, listener.getLocalPort())) {
        socket.startHandshake();
        X509Certificate found = (X509Certificate) socket.getSession().getPeerCertificates()[0];
        return found.getSerialNumber();
      } finally {
        accepted.get();
      }
    }
  }

  private static void accept(SSLServerSocket listener) {
    try (SSLSocket socket = (SSLSocket) listener.accept()) {
      socket.startHandshake();
    } catch (IOException e) {
      // The client says what is wrong.
    }
  }

  @Test
  void aRenewedCertificateIsShownFromTheNextHandshakeOn() throws Exception {
    assertThat(handshake()).isEqualTo(shown.serial());
    for (int renewals = 0; renewals < 3; renewals++) {
      Identity renewed = authority.issueRsa("shown");
      assertThat(renewed.serial()).isNotEqualTo(shown.serial());
      assertThat(handshake()).isEqualTo(renewed.serial());
    }
  }

  @Test
  void aCertificateWithoutItsKeyIsNotShownYet() throws Exception {
    Identity renewed = authority.issuePkcs8("renewed");
    replace(shown.certificate(), renewed.certificate());
    assertThat(handshake()).isEqualTo(shown.serial());

    replace(shown.key(), renewed.key());
    assertThat(handshake()).isEqualTo(renewed.serial());

    Files.delete(shown.key());
    assertThat(handshake()).isEqualTo(renewed.serial());
  }

  private static void replace(Path file, Path by) throws IOException {
    Files.move(by, file, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
  }

  @Test
  void aHandshakeUnderWayGetsWhatItChose() throws Exception {
    String chosen = keys.chooseEngineServerAlias("EC", null, null);
    authority.issuePkcs8("shown");
    String next = keys.chooseEngineServerAlias("EC", null, null);

    assertThat(next).isNotEqualTo(chosen);
    assertThat(keys.getCertificateChain(chosen)[0].getSerialNumber()).isEqualTo(shown.serial());
    assertThat(keys.getPrivateKey(chosen)).isNotNull().isNotEqualTo(keys.getPrivateKey(next));
  }

  @Test
  void aKeyOfAnotherCertificateIsRefused() throws Exception {
    for (Identity other :
        new Identity[] {authority.issuePkcs8("other"), authority.issueRsa("kind")}) {
      assertThatThrownBy(() -> new ReloadingKeyManager(shown.certificate(), other.key()))
          .isInstanceOf(LodestoneException.class)
          .hasMessage(
              "the key in %s does not match the certificate in %s",
              other.key(), shown.certificate());
    }
  }

  @Test
  void authoritiesCanBeReplaced() throws Exception {
    CertificateAuthority next = CertificateAuthority.named("next", folder);
    next.issuePkcs8("shown");
    assertThatThrownBy(this::handshake).isInstanceOf(SSLException.class);

    Files.writeString(authority.caFile(), Files.readString(next.caFile()));
    assertThat(handshake()).isPositive();

    Files.writeString(authority.caFile(), "nonsense");
    assertThat(handshake()).isPositive();
  }
}
