package io.lodestone.repository.objects.s3;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.JavaProgram;
import io.lodestone.sandbox.S3Product;
import io.lodestone.sandbox.S3Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Credentials that a service of security tokens gives for a role, as a profile asks for it. */
final class AssumedRoleTest {
  @TempDir Path folder;

  /** MinIO has such a service. */
  static Stream<S3Product> servers() {
    return S3Product.installed().filter(product -> product == S3Product.MINIO);
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("servers")
  void openTheStore(S3Product product) throws Exception {
    try (S3Server server = S3Server.start(product, folder.resolve("server"))) {
      Path profile = folder.resolve("credentials");
      Files.writeString(
          profile,
          String.format(
              Locale.ROOT,
              """
          [default]
          role_arn = arn:minio:iam:::role/any
          role_session_name = test
          source_profile = base
          region = us-east-1
          [base]
          aws_access_key_id = %s
          aws_secret_access_key = %s
          """,
              server.accessKey(),
              server.secretKey()));
      Map<String, String> environment =
          Map.of(
              "AWS_SHARED_CREDENTIALS_FILE",
              profile.toString(),
              "AWS_ENDPOINT_URL_STS",
              server.endpoint());
      String address = "s3://" + server.bucket() + "/role?endpoint=" + server.endpoint();
      Path log = folder.resolve("log");
      List<String> command = JavaProgram.command(Writer.class, List.of(), address);
      try (ChildProcess writer = ChildProcess.start(command, environment, log)) {
        assertThat(writer.waitFor(60)).as(Files.readString(log)).isZero();
      }
    }
  }

  static final class Writer {
    public static void main(String[] arguments) throws IOException {
      try (ObjectStore store = ObjectStores.open(arguments[0])) {
        System.exit(store.create("name", ByteString.copyFromUtf8("bytes")) ? 0 : 1);
      }
    }
  }
}
