package io.lodestone.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lodestone.repository.objects.MemoryObjectStore;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.storage.RepositoryRoot;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.repository.write.TakeoverTimeout;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.repository.write.Writers;
import java.io.IOException;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Writers that meet a repository of version 1 to 5. */
final class FormatUpgradeTest {
  private final ObjectStore store = new MemoryObjectStore();

  static ByteString version(int number) {
    return ByteString.copyFromUtf8(
        "{\"format\":\"lodestone-repository\",\"version\":" + number + "}");
  }

  private static ByteString root(ObjectStore store) throws IOException {
    return ByteString.readFrom(store.read(RepositoryRoot.NAME, 0, 100));
  }

  private static void setUp(ObjectStore store, int version) throws Exception {
    Histories.write(store, Histories.some(1), 10);
    store.overwrite(RepositoryRoot.NAME, version(version));
  }

  private static RepositoryWriter openWriter(Repository repository) throws IOException {
    return Writers.open(
        repository,
        Histories.CLUSTER,
        Histories.HOLDER,
        TakeoverTimeout.FORCED,
        WriterSettings.DEFAULT);
  }

  @ParameterizedTest
  @CsvSource({"1, 10", "2, 10", "3, 11", "4, 12", "5, 13", "6, 6", "9, 9", "13, 13"})
  void keepsFeaturesOfEachVersion(int before, int after) throws Exception {
    store.overwrite(RepositoryRoot.NAME, version(before));

    assertThat(Repository.open(store).root().require(Set.of())).isEqualTo(before != after);

    assertThat(root(store)).isEqualTo(version(after));
  }

  @Test
  void writerUpgradesAndReaderDoesNot() throws Exception {
    setUp(store, 2);

    assertThat(Histories.read(store)).isEqualTo(Histories.some(1));
    assertThat(root(store)).isEqualTo(version(2));

    openWriter(Repository.open(store)).close();
    assertThat(root(store)).isEqualTo(version(10));
  }

  @Test
  void writerWithoutKeysetChangesNothing() throws Exception {
    setUp(store, 3);

    assertThatThrownBy(() -> openWriter(Repository.open(store))).hasMessageContaining("no keyset");

    assertThat(root(store)).isEqualTo(version(3));
  }

  @ParameterizedTest
  @CsvSource({"1", "2", "3", "4"})
  void nextWriterFinishesInterruptedUpgrade(int write) throws Exception {
    setUp(store, 4);
    FaultyStore dying = new FaultyStore(store);
    dying.dieBefore(write);
    assertThatThrownBy(() -> openWriter(Repository.open(dying)))
        .isInstanceOf(FaultyStore.Died.class);
    assertThat(Histories.read(store)).isEqualTo(Histories.some(1));

    openWriter(Repository.open(store)).close();

    assertThat(root(store)).isEqualTo(version(12));
  }
}
