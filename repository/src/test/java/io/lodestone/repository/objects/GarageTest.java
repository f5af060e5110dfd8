package io.lodestone.repository.objects;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lodestone.testkit.GarageServer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** With ballots, Garage keeps what every store promises. */
@Tag("slow")
@EnabledIf("io.lodestone.testkit.GarageServer#isInstalled")
final class GarageTest extends ObjectStoreContract {
  private static GarageServer server;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    server = GarageServer.start(directory);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Override
  ObjectStore openStore() {
    return new BallotStore(plain());
  }

  private static ObjectStore plain() {
    return new S3ObjectStore(
        BucketAddress.ofS3(server.address("test-" + UUID.randomUUID())),
        Optional.of(new ObjectStoreCredentials(GarageServer.ACCESS_KEY, GarageServer.SECRET_KEY)),
        10);
  }

  @Test
  void withoutBallotsItReplacesWhatExists() throws Exception {
    try (ObjectStore store = plain()) {
      store.create("a", ByteString.copyFromUtf8("first"));
      assertThat(store.create("a", ByteString.EMPTY)).isTrue();
      assertThat(store.size("a")).hasValue(0);
    }
  }
}
