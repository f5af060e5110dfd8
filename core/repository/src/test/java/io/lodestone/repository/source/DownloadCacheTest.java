package io.lodestone.repository.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.format.SealedObject;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStores;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Readers that overlap with each other, and with the end of the cache. */
final class DownloadCacheTest {
  private final byte[] object = new byte[100_000];

  @TempDir Path folder;
  private Path directory;
  private DownloadCache cache;

  @BeforeEach
  void openCache() throws IOException {
    new Random(1).nextBytes(object);
    ObjectStore store = store();
    store.overwrite("log/1", ByteString.copyFrom(object));
    directory = folder.resolve("cache");
    cache = DownloadCache.in(directory, store);
  }

  @AfterEach
  void closeCache() {
    cache.close();
  }

  private ObjectStore store() {
    return ObjectStores.open(folder.resolve("store").toString());
  }

  private InputStream read() throws IOException {
    return cache.read("log/1", 0, SealedObject.MAX_BYTES + 1L);
  }

  @Test
  void servesTwoReadersOfOneObject() throws IOException {
    try (InputStream first = read();
        InputStream second = read()) {
      assertThat(first.readAllBytes()).isEqualTo(object);
      assertThat(second.readAllBytes()).isEqualTo(object);
    }
    assertThat(directory.resolve("log+1.object")).hasBinaryContent(object);
  }

  @Test
  void servesReaderAfterAnotherGivesUp() throws IOException {
    try (InputStream first = read()) {
      assertThat(first.readNBytes(50_000)).hasSize(50_000);
      read().close();
      assertThat(first.readAllBytes()).isEqualTo(Arrays.copyOfRange(object, 50_000, 100_000));
    }
    assertThat(directory.resolve("log+1.object")).hasBinaryContent(object);
  }

  @Test
  void keepsNothingThatIsReadAfterDrop() throws IOException {
    try (InputStream begun = read()) {
      cache.drop();
      assertThat(begun.readAllBytes()).isEqualTo(object);
    }
    try (InputStream late = read()) {
      assertThat(late.readAllBytes()).isEqualTo(object);
    }
    cache.close();
    assertThat(directory).doesNotExist();
  }

  @Test
  void readsOnIfDirectoryVanishes() throws IOException {
    Files.move(directory, folder.resolve("elsewhere"));
    try (InputStream in = read()) {
      assertThat(in.readAllBytes()).isEqualTo(object);
    }
  }

  @Test
  void refusesSecondUserInSameProcess() {
    try (ObjectStore other = store()) {
      assertThatThrownBy(() -> DownloadCache.in(directory, other))
          .isInstanceOf(LodestoneException.class)
          .hasMessageContaining("another restore is running");
    }
  }
}
