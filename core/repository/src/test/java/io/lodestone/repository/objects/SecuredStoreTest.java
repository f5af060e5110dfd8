package io.lodestone.repository.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lodestone.repository.objects.SharedS3Server.Running;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.JavaProgram;
import io.lodestone.sandbox.S3Server;
import io.lodestone.testkit.CertificateAuthority;
import io.lodestone.testkit.CertificateAuthority.Identity;
import io.lodestone.testkit.FlakyTcpProxy;
import io.lodestone.tls.ReloadingKeyManager;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A server whose certificate a CA of the house has signed, which no JDK knows. */
@ExtendWith(SharedS3Server.class)
final class SecuredStoreTest {
  @TempDir Path folder;
  private S3Server server;
  private CertificateAuthority house;
  private FlakyTcpProxy secured;

  @BeforeEach
  void secure(Running running) throws Exception {
    server = running.server();
    house = CertificateAuthority.named("house", folder);
    Identity identity = house.issueEc("server");
    SSLContext context = SSLContext.getInstance("TLS");
    KeyManager own = new ReloadingKeyManager(identity.certificate(), identity.key());
    context.init(new KeyManager[] {own}, null, null);
    secured =
        FlakyTcpProxy.open(
            context
                .getServerSocketFactory()
                .createServerSocket(0, 0, InetAddress.getLoopbackAddress()),
            server.endpoint().replaceFirst("http://", ""));
  }

  @AfterEach
  void end() throws Exception {
    secured.close();
  }

  private String address(String kind) {
    String place = server.bucket() + "/test-" + UUID.randomUUID();
    return kind.equals("s3")
        ? "s3://" + place + "?endpoint=https://" + secured.endpoint()
        : "minio://" + secured.endpoint() + "/" + place + "?tls=true";
  }

  private ObjectStore open(String kind, String more) {
    return ObjectStores.open(
        address(kind) + more, new ObjectStoreCredentials(server.accessKey(), server.secretKey()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"s3", "minio"})
  void isTrustedByTheCaThatTheAddressNames(String kind) throws Exception {
    ByteString bytes = ByteString.copyFromUtf8("bytes");
    try (ObjectStore store = open(kind, "&cacert=" + house.caFile())) {
      assertThat(store.create("name", bytes)).isTrue();
      assertThat(store.create("name", bytes)).isFalse();
      assertThat(store.size("name")).hasValue(bytes.size());
    }
  }

  @Test
  @Tag("slow")
  void minioTrustsSslCertDirEvenIfSslCertFileIsMissing() throws Exception {
    List<String> command =
        JavaProgram.command(
            Creating.class, List.of(), address("minio"), server.accessKey(), server.secretKey());
    Path authorities = Files.createDirectory(folder.resolve("authorities"));
    Files.copy(house.caFile(), authorities.resolve("house.pem"));
    Map<String, String> variables =
        Map.of(
            "SSL_CERT_DIR", authorities.toString(),
            "SSL_CERT_FILE", folder.resolve("missing.pem").toString());
    try (ChildProcess program = ChildProcess.start(command, variables, folder.resolve("log"))) {
      assertThat(program.waitFor(60)).as(program.output()).isZero();
      assertThat(program.output()).contains("missing.pem", "created: true");
    }
  }

  /** Creates an object. Takes an address, an access key and a secret key. */
  static final class Creating {
    public static void main(String[] arguments) throws IOException {
      ObjectStoreCredentials keys = new ObjectStoreCredentials(arguments[1], arguments[2]);
      try (ObjectStore store = ObjectStores.open(arguments[0], keys)) {
        System.out.println("created: " + store.create("name", ByteString.copyFromUtf8("bytes")));
      }
    }

    private Creating() {}
  }

  @ParameterizedTest
  @ValueSource(strings = {"s3", "minio"})
  void isAStrangerWithoutItAndTheHintSaysWhatToAdd(String kind) throws Exception {
    try (ObjectStore store = open(kind, "")) {
      assertThatThrownBy(() -> store.size("name"))
          .isInstanceOfSatisfying(
              UnreachableStoreException.class,
              failure -> assertThat(failure.hint()).contains("cacert=FILE"));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "s3://backups?region=us-east-1&endpoint=https://HOST,endpoint with http://",
    "minio://HOST/backups?region=us-east-1,?tls=false"
  })
  void aServerWithoutTlsIsNamedAsSuch(String address, String remedy) {
    String host = server.endpoint().replaceFirst("http://", "");
    ObjectStoreCredentials keys =
        new ObjectStoreCredentials(server.accessKey(), server.secretKey());
    try (ObjectStore store = ObjectStores.open(address.replace("HOST", host), keys)) {
      assertThatThrownBy(() -> store.size("name"))
          .hasMessageEndingWith("the server does not speak TLS")
          .isInstanceOfSatisfying(
              UnreachableStoreException.class,
              failure -> assertThat(failure.hint()).contains(remedy));
    }
  }
}
