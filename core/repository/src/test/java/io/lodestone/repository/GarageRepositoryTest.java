package io.lodestone.repository;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verify.RepositoryVerifier;
import io.lodestone.repository.verify.VerifyReport.Progress;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.repository.write.TakeoverTimeout;
import io.lodestone.repository.write.Writers;
import io.lodestone.revisions.StreamItem;
import io.lodestone.testkit.GarageServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@EnabledIf("io.lodestone.testkit.GarageServer#isInstalled")
final class GarageRepositoryTest {
  private static GarageServer server;

  private final ObjectStore store =
      ObjectStores.open(
          server.address("test-" + UUID.randomUUID()) + "&conditional-writes=false",
          new ObjectStoreCredentials(GarageServer.ACCESS_KEY, GarageServer.SECRET_KEY));

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    server = GarageServer.start(directory);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void twoAgentsThatKeepTakingOverLeaveOneCompleteHistory() throws Exception {
    List<StreamItem> items = Histories.some(1);
    AtomicInteger fenced = new AtomicInteger();
    Repository repository = Repository.openOrCreate(store);
    Histories.together(
        () -> backUp(repository, "one", items, fenced),
        () -> backUp(repository, "two", items, fenced));
    assertThat(fenced).hasPositiveValue();
    assertThat(Histories.read(store)).isEqualTo(items);
    assertThat(RepositoryVerifier.verify(repository, Progress.NONE).problems()).isEmpty();
  }

  /** Takes the log by force, and does so again up to twice if it loses it. */
  private static void backUp(
      Repository repository, String agent, List<StreamItem> items, AtomicInteger fenced)
      throws IOException, InterruptedException {
    WriterIdentity holder = new WriterIdentity(agent, "host", 1);
    for (int attempt = 0; attempt < 3; attempt++) {
      try (RepositoryWriter writer =
          Writers.open(
              repository,
              Histories.CLUSTER,
              holder,
              TakeoverTimeout.FORCED,
              Histories.SMALL_PARTS)) {
        Histories.feed(writer, Histories.behind(writer.resumeFrom(), items), 1);
        return;
      } catch (FencedException e) {
        fenced.incrementAndGet();
      } catch (IOException e) {
        assertThat(e).hasMessageContaining("its holder is still writing");
        fenced.incrementAndGet();
      }
    }
  }
}
