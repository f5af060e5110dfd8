package io.lodestone.repository.objects.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStoreContract;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.objects.OnEveryS3Server;
import io.lodestone.repository.objects.SharedS3Server.Running;
import io.lodestone.repository.objects.UnreachableStoreException;
import io.lodestone.sandbox.FreePorts;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

@OnEveryS3Server
final class S3ObjectStoreTest extends ObjectStoreContract {
  private final Running running;

  S3ObjectStoreTest(Running running) {
    this.running = running;
  }

  @Override
  protected ObjectStore openStore() {
    return running.freshS3();
  }

  @Test
  void passesBucketCheck() throws Exception {
    try (ObjectStore store =
        open("s3://backups/checked?endpoint=" + running.server().endpoint(), "lodestone-secret")) {
      assertThat(store.checkBucket().orElseThrow().faults()).isEmpty();
    }
  }

  @Test
  void aMissingBucketIsNamedWithWhatToDo() {
    String address = "s3://no-such-bucket/x?endpoint=" + running.server().endpoint();
    failsWith(() -> list(address, "lodestone-secret"), "NoSuchBucket", "create the bucket");
    failsWith(() -> read(address, "lodestone-secret"), "NoSuchBucket", "create the bucket");
  }

  @Test
  void aWrongSecretIsNamedAndNotShown() {
    String address = "s3://backups/x?endpoint=" + running.server().endpoint();
    failsWith(() -> list(address, "wrong-secret"), "SignatureDoesNotMatch", "secret key");
    assertThatThrownBy(() -> list(address, "wrong-secret"))
        .satisfies(e -> assertThat(e.toString()).doesNotContain("wrong-secret"));
  }

  @Test
  void anEndpointWhereNobodyListensIsUnreachable() {
    String address = "s3://backups/x?endpoint=http://127.0.0.1:" + FreePorts.take();
    assertThatThrownBy(() -> list(address, "secret"))
        .isInstanceOf(UnreachableStoreException.class)
        .hasMessageContaining("does not answer");
  }

  private void list(String address, String secret) throws Exception {
    try (ObjectStore store = open(address, secret)) {
      assertThat(store.list("", "").hasNext()).isFalse();
    }
  }

  private void read(String address, String secret) throws Exception {
    try (ObjectStore store = open(address, secret)) {
      store.read("a", 0, 1).close();
    }
  }

  private ObjectStore open(String address, String secret) {
    return ObjectStores.open(address, new ObjectStoreCredentials("lodestone", secret));
  }

  private static void failsWith(ThrowingCallable call, String message, String hint) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(LodestoneException.class, e -> assertThat(e.hint()).contains(hint))
        .hasMessageContaining(message);
  }
}
