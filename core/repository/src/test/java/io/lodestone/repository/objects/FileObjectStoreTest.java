package io.lodestone.repository.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FileObjectStoreTest extends ObjectStoreContract {
  @TempDir Path directory;

  @Override
  protected ObjectStore openStore() {
    return ObjectStores.open("file:" + directory.resolve("new/place"));
  }

  @Test
  void anAddressMayBeAPathOrAUri() {
    for (String address : List.of("/a/b", "file:/a/b", "file:///a/b")) {
      assertThat(ObjectStores.open(address).location()).isEqualTo("file:/a/b");
    }
    assertThatThrownBy(() -> ObjectStores.check("file://host/a/b"))
        .hasMessageContaining("is not a repository address");
  }

  /** Commands have 32 MiB there, and a copy writes four parts of 8 MiB at once. */
  @Test
  void aLargeObjectLeavesNoLargeBufferOutsideTheHeap() throws Exception {
    BufferPoolMXBean direct =
        ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
            .filter(pool -> pool.getName().equals("direct"))
            .findFirst()
            .orElseThrow();
    long before = direct.getMemoryUsed();

    try (ObjectStore store = openStore()) {
      store.create("large", ByteString.copyFrom(new byte[24 << 20]));
      assertThat(store.size("large")).hasValue(24 << 20);
    }

    assertThat(direct.getMemoryUsed() - before).isLessThan(8 << 20);
  }

  /** Which only root can read. */
  @Test
  void theRootOfAVolumeCanBeListed() throws Exception {
    Files.createDirectories(directory.resolve("lost+found/found"));
    try (ObjectStore store = new FileObjectStore(directory)) {
      store.create("a", ByteString.EMPTY);
      assertThat(store.list("", ""))
          .toIterable()
          .extracting(StoredObject::name)
          .containsExactly("a");
    }
  }

  @Test
  void aRepositoryThatWasDeletedIsNotBegunAgain() throws Exception {
    try (ObjectStore store = openStore()) {
      store.create("log/1", ByteString.EMPTY);
      Path place = directory.resolve("new/place");
      Files.delete(place.resolve(".tmp"));
      store.create("log/2", ByteString.EMPTY);
      Files.move(place, directory.resolve("elsewhere"));
      assertThatThrownBy(() -> store.create("log/3", ByteString.EMPTY))
          .isInstanceOf(LodestoneException.class)
          .hasMessageContaining("is gone");
      assertThat(place).doesNotExist();
    }
  }

  @Test
  void noTemporaryFileStaysBehind() throws Exception {
    try (ObjectStore store = openStore()) {
      store.create("a", ByteString.EMPTY);
      store.create("a", ByteString.EMPTY);
      store.overwrite("b", ByteString.EMPTY);
    }
    try (var files = Files.list(directory.resolve("new/place/.tmp"))) {
      assertThat(files).isEmpty();
    }
  }
}
