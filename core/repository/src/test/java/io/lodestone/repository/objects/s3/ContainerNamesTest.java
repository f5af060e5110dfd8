package io.lodestone.repository.objects.s3;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.objects.SharedS3Server;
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
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** An S3 server whose host is called as docker compose calls it. */
@ExtendWith(SharedS3Server.class)
final class ContainerNamesTest {
  private static final String HOST = "project_minio_1.test";

  @TempDir Path folder;

  /** Stores an object at every address that {@code arguments} name after the two keys. */
  static final class Storing {
    private Storing() {}

    public static void main(String[] arguments) throws IOException {
      ObjectStoreCredentials keys = new ObjectStoreCredentials(arguments[0], arguments[1]);
      for (String address : List.of(arguments).subList(2, arguments.length)) {
        try (ObjectStore store = ObjectStores.open(address, keys)) {
          boolean created = store.create("name", ByteString.copyFromUtf8("bytes"));
          boolean listed = store.list("", "").next().name().equals("name");
          System.out.println(created + " " + listed + " " + store.size("name").getAsLong());
        }
      }
    }
  }

  @Test
  void isReachedByBothClientsWithTlsAndWithout(Running running) throws Exception {
    S3Server server = running.server();
    CertificateAuthority house = CertificateAuthority.named("house", folder);
    Identity identity = house.issueEc("project_minio_1");
    SSLContext context = SSLContext.getInstance("TLS");
    KeyManager own = new ReloadingKeyManager(identity.certificate(), identity.key());
    context.init(new KeyManager[] {own}, null, null);
    String plain = server.endpoint().replaceFirst("http://", "");
    try (FlakyTcpProxy secured =
        FlakyTcpProxy.open(
            context
                .getServerSocketFactory()
                .createServerSocket(0, 0, InetAddress.getLoopbackAddress()),
            plain)) {
      String open = plain.replaceFirst(".*:", HOST + ":");
      String closed = secured.endpoint().replaceFirst(".*:", HOST + ":");
      String bucket = server.bucket() + "/" + getClass().getSimpleName();
      Path hosts = Files.writeString(folder.resolve("hosts"), "127.0.0.1 " + HOST + "\n");
      List<String> command =
          JavaProgram.command(
              Storing.class,
              List.of("-Djdk.net.hosts.file=" + hosts),
              server.accessKey(),
              server.secretKey(),
              "s3://" + bucket + "/1?endpoint=http://" + open,
              "minio://" + open + "/" + bucket + "/2?tls=false",
              "s3://" + bucket + "/3?endpoint=https://" + closed + "&cacert=" + house.caFile(),
              "minio://" + closed + "/" + bucket + "/4?cacert=" + house.caFile());
      try (ChildProcess storing = ChildProcess.start(command, Map.of(), folder.resolve("log"))) {
        assertThat(storing.waitFor(60)).as(storing.output()).isZero();
        assertThat(storing.output().lines().filter("true true 5"::equals)).hasSize(4);
      }
    }
  }
}
