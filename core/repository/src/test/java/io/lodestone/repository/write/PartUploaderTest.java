package io.lodestone.repository.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.format.SealedObject;
import io.lodestone.repository.objects.FileObjectStore;
import io.lodestone.repository.objects.ForwardingStore;
import io.lodestone.repository.objects.ObjectStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PartUploaderTest {
  private static final SealedObject OBJECT =
      SealedObject.fileSet(ContentCipher.NONE, "some", ByteString.copyFromUtf8("content"));

  private final List<Thread> sealers = new CopyOnWriteArrayList<>();
  private final CountDownLatch twoSealed = new CountDownLatch(2);
  @TempDir private Path folder;

  @Test
  void theWriterSealsAPartOnlyIfItWouldWaitForTheStore() throws Exception {
    ObjectStore slow =
        new ForwardingStore(new FileObjectStore(folder)) {
          @Override
          public boolean create(String name, ByteString bytes) throws IOException {
            Uninterruptibles.awaitUninterruptibly(twoSealed);
            return super.create(name, bytes);
          }
        };
    try (PartUploader uploader = new PartUploader(slow, 1)) {
      Future<PartUploader.Stored> first = uploader.upload("parts/1", this::seal);
      Future<PartUploader.Stored> second = uploader.upload("parts/2", this::seal);
      uploader.await();

      assertThat(sealers).hasSize(2).containsOnlyOnce(Thread.currentThread());
      assertThat(List.of(first.get(), second.get()))
          .containsOnly(new PartUploader.Stored(OBJECT.bytes().size(), OBJECT.hash()));
      assertThat(folder.resolve("parts/2")).hasBinaryContent(OBJECT.bytes().toByteArray());
    }
  }

  @Test
  void noTwoPartsAreSealedAtOnce() throws Exception {
    List<Boolean> metTheOther = new CopyOnWriteArrayList<>();
    Supplier<SealedObject> waiting =
        () -> {
          SealedObject sealed = seal();
          metTheOther.add(Uninterruptibles.awaitUninterruptibly(twoSealed, Duration.ofMillis(300)));
          return sealed;
        };
    try (PartUploader uploader = new PartUploader(new FileObjectStore(folder), 1)) {
      var unused =
          List.of(uploader.upload("parts/1", waiting), uploader.upload("parts/2", waiting));
      uploader.await();
    }

    assertThat(metTheOther).containsExactly(false, true);
  }

  @Test
  void aPartThatCannotBeSealedFailsTheWriter() throws Exception {
    LodestoneException failure = new LodestoneException("the keyset is gone", "bring it back");
    try (PartUploader uploader = new PartUploader(new FileObjectStore(folder), 1)) {
      Future<PartUploader.Stored> upload =
          uploader.upload(
              "parts/1",
              () -> {
                throw failure;
              });

      assertThatThrownBy(uploader::await).isSameAs(failure);
      assertThatThrownBy(() -> PartUploader.result(upload)).isSameAs(failure);
      assertThat(folder.resolve("parts/1")).doesNotExist();
    }
  }

  private SealedObject seal() {
    sealers.add(Thread.currentThread());
    twoSealed.countDown();
    return OBJECT;
  }
}
