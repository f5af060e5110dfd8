package io.lodestone.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lodestone.repository.objects.BallotStore;
import io.lodestone.repository.objects.MemoryObjectStore;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.storage.Feature;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.storage.RepositoryRoot;
import io.lodestone.repository.write.TakeoverTimeout;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.repository.write.Writers;
import java.io.IOException;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Writers that raise the version in {@code repository.json} at the same time. */
final class ConcurrentVersionChangesTest {
  @Test
  void keepsAllChangesInEveryOrderOfRequests() throws Exception {
    for (long seed = 0; seed < 100; seed++) {
      ObjectStore store = new MemoryObjectStore();
      store.overwrite(RepositoryRoot.NAME, FormatUpgradeTest.version(2));
      boolean ballots = seed % 2 == 0;

      try (Turns turns = new Turns(new Random(seed))) {
        turns.begin(store, own -> new RepositoryRoot(own).require(Set.of(Feature.ENCRYPTION)));
        turns.begin(store, own -> new RepositoryRoot(own).require(Set.of(Feature.PREFIXES)));
        turns.begin(store, own -> Repository.open(own).root().require(Set.of()));
        if (ballots) {
          turns.begin(store, own -> new RepositoryRoot(new BallotStore(own)).requireConditions());
        }
        while (turns.running() > 0) {
          turns.next();
        }
      }

      assertThat(root(store).toStringUtf8()).as("seed %d", seed).endsWith(ballots ? ":9}" : ":13}");
    }
  }

  @Test
  void nextWriterRepairsChangeThatKilledWriterHasUndone() throws Exception {
    ObjectStore store = new MemoryObjectStore();
    Repository repository = Repository.openOrCreate(store);
    ByteString stale = root(store);
    new RepositoryRoot(store).require(Set.of(Feature.ENCRYPTION));
    store.overwrite(RepositoryRoot.NAME, stale);

    assertThatThrownBy(
            () ->
                Writers.open(
                    repository,
                    Histories.CLUSTER,
                    Histories.HOLDER,
                    TakeoverTimeout.FORCED,
                    WriterSettings.DEFAULT))
        .hasMessageContaining("is encrypted, and no keyset was given");
  }

  private static ByteString root(ObjectStore store) throws IOException {
    return ByteString.readFrom(store.read(RepositoryRoot.NAME, 0, 100));
  }
}
