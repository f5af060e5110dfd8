package io.lodestone.repository.objects.s3;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.JavaProgram;
import io.lodestone.sandbox.S3Product;
import io.lodestone.sandbox.S3Server;
import io.lodestone.testkit.FlakyHttpProxy;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * MinIO refuses to create an existing object before it has read the body. The connection is then
 * reset, and a proxy loses the answer.
 */
@Tag("slow")
@NullMarked
final class RefusedUploadTest {
  @Test
  void learnsThatObjectExistsAlthoughEachRefusalIsLost(@TempDir Path folder) throws Exception {
    try (S3Server server = S3Server.start(S3Product.MINIO, folder);
        FlakyHttpProxy proxy = new FlakyHttpProxy(1)) {
      List<String> command =
          JavaProgram.command(
              CreatingTwice.class,
              List.of(
                  "-Dhttp.proxyHost=127.0.0.1",
                  "-Dhttp.proxyPort=" + proxy.port(),
                  "-Dhttp.nonProxyHosts="),
              "s3://" + server.bucket() + "?region=us-east-1&endpoint=" + server.endpoint(),
              server.accessKey(),
              server.secretKey());
      try (ChildProcess client = ChildProcess.start(command, Map.of(), folder.resolve("client"))) {
        assertThat(client.waitFor(120)).as(client.output()).isZero();
        assertThat(client.output()).contains("first: true", "second: false");
      }
    }
  }

  static final class CreatingTwice {
    public static void main(String[] arguments) throws IOException {
      ByteString bytes = ByteString.copyFrom(new byte[1 << 20]);
      try (ObjectStore store =
          ObjectStores.open(arguments[0], new ObjectStoreCredentials(arguments[1], arguments[2]))) {
        System.out.println("first: " + store.create("object", bytes));
        System.out.println("second: " + store.create("object", bytes));
      }
    }
  }
}
