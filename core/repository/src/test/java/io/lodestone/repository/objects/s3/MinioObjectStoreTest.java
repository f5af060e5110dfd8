package io.lodestone.repository.objects.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.sun.management.ThreadMXBean;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStoreContract;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.objects.OnEveryS3Server;
import io.lodestone.repository.objects.SharedS3Server.Running;
import io.lodestone.repository.objects.UnreachableStoreException;
import io.lodestone.sandbox.FreePorts;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

@OnEveryS3Server
final class MinioObjectStoreTest extends ObjectStoreContract {
  private final Running running;

  MinioObjectStoreTest(Running running) {
    this.running = running;
  }

  @Override
  protected ObjectStore openStore() {
    return running.freshMinio();
  }

  @Test
  void anUploadDoesNotCopyItsObject() throws IOException {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    ByteString part = ByteString.copyFrom(new byte[8 << 20]);
    try (ObjectStore store = openStore()) {
      store.overwrite("first", ByteString.copyFromUtf8("loads the classes"));
      long before = threads.getCurrentThreadAllocatedBytes();

      store.overwrite("part", part);

      assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(part.size() / 2);
      assertThat(store.size("part")).hasValue(part.size());
    }
  }

  @Test
  void aMissingBucketIsNamedWithWhatToDo() {
    failsWith(
        () -> list(host() + "/no-such-bucket", "lodestone-secret"),
        "NoSuchBucket",
        "create the bucket");
  }

  @Test
  void aBucketOfNoPossibleNameIsRefused() {
    failsWith(() -> list(host() + "/b", "lodestone-secret"), "bucket name 'b'", "correct the");
  }

  @Test
  void aWrongSecretIsNamed() {
    failsWith(
        () -> list(host() + "/backups", "wrong-secret"), "SignatureDoesNotMatch", "secret key");
  }

  @Test
  void anEndpointWhereNobodyListensIsUnreachable() {
    assertThatThrownBy(() -> list("127.0.0.1:" + FreePorts.take() + "/backups", "secret"))
        .isInstanceOf(UnreachableStoreException.class)
        .hasMessageContaining("does not answer");
  }

  /** The build keeps the variables with credentials from its tests. */
  @Test
  void missingCredentialsAreNamedWithWhatToDo() {
    String address = "minio://" + host() + "/backups?tls=false";
    failsWith(
        () -> {
          try (ObjectStore store = ObjectStores.open(address)) {
            store.list("", "").hasNext();
          }
        },
        "no credentials were found",
        "AWS_ACCESS_KEY_ID");
    failsWith(
        () -> {
          try (ObjectStore store = ObjectStores.open(address)) {
            store.create("a", ByteString.EMPTY);
          }
        },
        "no credentials were found",
        "AWS_ACCESS_KEY_ID");
  }

  private String host() {
    return running.server().endpoint().replaceFirst("http://", "");
  }

  private static void list(String place, String secret) throws Exception {
    try (ObjectStore store =
        ObjectStores.open(
            "minio://" + place + "?tls=false", new ObjectStoreCredentials("lodestone", secret))) {
      store.list("", "").next();
    }
  }

  private static void failsWith(ThrowingCallable call, String message, String hint) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(LodestoneException.class, e -> assertThat(e.hint()).contains(hint))
        .hasMessageContaining(message);
  }
}
