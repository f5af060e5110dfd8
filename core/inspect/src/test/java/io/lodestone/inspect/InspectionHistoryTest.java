package io.lodestone.inspect;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.inspect.InspectionFinding.Kind;
import io.lodestone.inspect.InspectionRun.Entry;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.inspections.InspectionRecords;
import io.lodestone.repository.keys.Keyset;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs of inspections in a repository on disk. */
final class InspectionHistoryTest {
  private static final Lineage LINEAGE = new Lineage(7, 1);

  @TempDir Path folder;

  private Repository open(ContentCipher cipher) throws IOException {
    return Repository.openOrCreate(ObjectStores.open(folder.toString()), cipher);
  }

  private static InspectionRun run(long second) {
    return run(second, "differ in /secret/key");
  }

  private static InspectionRun run(long second, String seen) {
    InspectionFinding finding =
        InspectionFinding.problem("a and b", seen, "replace one").as(Kind.MEMBERS_DIFFER);
    return new InspectionRun(
        Instant.ofEpochSecond(second), List.of(new Entry("consistency", finding)));
  }

  private List<Path> files(Repository repository) throws IOException {
    return new InspectionRecords(repository, LINEAGE)
        .newestFirst().stream().map(folder::resolve).toList();
  }

  @Test
  void theLastHundredAreKeptEvenIfTheClockGoesBack() throws IOException {
    try (Repository repository = open(ContentCipher.NONE)) {
      InspectionHistory history = new InspectionHistory(repository);
      assertThat(history.newest(LINEAGE, 5)).isEmpty();

      for (long second = 103; second >= 1; second--) {
        history.add(LINEAGE, run(second));
      }

      assertThat(history.newest(LINEAGE, 2)).containsExactly(run(1), run(2));
      assertThat(history.newest(LINEAGE, 1000)).hasSize(100).endsWith(run(100));
      assertThat(history.newest(new Lineage(7, 2), 5)).isEmpty();
    }
  }

  @Test
  void damagedRecordsDoNotHideTheOthers() throws IOException {
    try (Repository repository = open(ContentCipher.NONE)) {
      InspectionHistory history = new InspectionHistory(repository);
      for (long second = 1; second <= 5; second++) {
        history.add(LINEAGE, run(second));
      }
      List<Path> files = files(repository);
      byte[] flipped = Files.readAllBytes(files.get(0));
      flipped[flipped.length - 50] ^= 1;
      Files.write(files.get(0), flipped);
      Files.write(files.get(1), Arrays.copyOf(Files.readAllBytes(files.get(1)), 30));
      Files.copy(files.get(4), files.get(2), StandardCopyOption.REPLACE_EXISTING);
      Files.writeString(files.get(0).resolveSibling("notes.txt"), "not a record");
      new InspectionRecords(repository, LINEAGE).add(ByteString.copyFromUtf8("{\"findings\": []}"));

      List<LodestoneException> skipped = new ArrayList<>();

      assertThat(history.newest(LINEAGE, 2, skipped::add)).containsExactly(run(2), run(1));
      assertThat(skipped).hasSize(4).allMatch(e -> e.getMessage().contains("/inspections/"));
    }
  }

  @Test
  void anEncryptedRepositoryShowsNoKeyAndNeedsItsKeyset() throws IOException {
    try (Repository repository = open(Keyset.generate());
        Repository withoutKeys = open(ContentCipher.NONE)) {
      new InspectionHistory(repository).add(LINEAGE, run(1));

      assertThat(Files.readString(files(repository).get(0), ISO_8859_1)).doesNotContain("secret");
      assertThat(new InspectionHistory(repository).newest(LINEAGE, 1)).containsExactly(run(1));
      assertThatThrownBy(() -> new InspectionHistory(withoutKeys).newest(LINEAGE, 1))
          .hasMessageContaining("is encrypted with key");
      assertThatThrownBy(() -> new InspectionHistory(withoutKeys).add(LINEAGE, run(2)))
          .hasMessageContaining("no keyset was given");
    }
  }

  @Test
  void aKeysetDoesNotEncryptARepositoryThatOthersWriteWithoutOne() throws IOException {
    try (Repository plain = open(ContentCipher.NONE);
        Repository withKeys = open(Keyset.generate())) {
      new InspectionHistory(withKeys).add(LINEAGE, run(1));
      new InspectionHistory(plain).add(LINEAGE, run(2));

      assertThat(new InspectionHistory(plain).newest(LINEAGE, 5)).containsExactly(run(2));
      assertThat(new InspectionHistory(withKeys).newest(LINEAGE, 5)).containsExactly(run(1));
    }
  }

  @Test
  void aFindingWithHugeKeysIsCut() throws IOException {
    try (Repository repository = open(ContentCipher.NONE)) {
      InspectionHistory history = new InspectionHistory(repository);

      history.add(LINEAGE, run(1, "k".repeat(3 << 20)));

      assertThat(history.newest(LINEAGE, 1)).containsExactly(run(1, "k".repeat(1997) + "..."));
    }
  }

  @Test
  void theDocumentedJsonIsReadAlsoWithAKindOfALaterBuild() throws IOException {
    String json =
        """
        {"at": "2026-11-01T12:00:00Z", "findings": [{"inspection": "health", "verdict": "WARNING",
         "kind": "new_kind", "subject": "cluster", "seen": "something", "hint": "look"}]}
        """;
    try (Repository repository = open(ContentCipher.NONE)) {
      new InspectionRecords(repository, LINEAGE).add(ByteString.copyFromUtf8(json));

      Entry entry = new Entry("health", InspectionFinding.warning("cluster", "something", "look"));
      assertThat(new InspectionHistory(repository).newest(LINEAGE, 1))
          .containsExactly(
              new InspectionRun(Instant.parse("2026-11-01T12:00:00Z"), List.of(entry)));
    }
  }
}
