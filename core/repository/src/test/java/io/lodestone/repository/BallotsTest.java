package io.lodestone.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.copy.LineageCopier;
import io.lodestone.repository.copy.RepositoryCopySettings;
import io.lodestone.repository.objects.ForwardingStore;
import io.lodestone.repository.objects.MemoryObjectStore;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.UnconditionalStore;
import io.lodestone.repository.recovery.RecoveryRecords;
import io.lodestone.repository.retention.LineageDrop;
import io.lodestone.repository.storage.Feature;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.storage.RepositoryRoot;
import java.io.IOException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Repositories in a store that ignores conditions. */
final class BallotsTest {
  private static final int RACES = Integer.getInteger("lodestone.ballots.races", 150);
  private static final String VERSION_6 = "{\"format\":\"lodestone-repository\",\"version\":6}";

  private final ObjectStore memory = new MemoryObjectStore();
  private final ObjectStore plain = new UnconditionalStore(memory);
  private final ObjectStore chosen = UnconditionalStore.withBallots(memory, 1);

  @Test
  void inEveryOrderOfRequestsOnlyOneWritersBytesAreEverStored() throws Exception {
    for (long seed = 0; seed < RACES; seed++) {
      race(seed);
    }
  }

  /** Four writers, of which some stop for a while before any of their requests. */
  private static void race(long seed) throws InterruptedException {
    Set<ByteString> stored = new HashSet<>();
    List<ByteString> winners = new ArrayList<>();
    ObjectStore observed =
        new ForwardingStore(new MemoryObjectStore()) {
          @Override
          public void overwrite(String name, ByteString bytes) throws IOException {
            if (name.equals("entry")) {
              stored.add(bytes);
            }
            super.overwrite(name, bytes);
          }
        };
    Random random = new Random(seed);
    try (Turns turns = new Turns(random)) {
      for (int writer = 0; writer < 4; writer++) {
        ByteString bytes = ByteString.copyFromUtf8("writer " + writer);
        long own = random.nextLong();
        turns.begin(
            observed,
            through -> {
              if (UnconditionalStore.withBallots(through, own).create("entry", bytes)) {
                winners.add(bytes);
              }
            });
        for (int turn = random.nextInt(12); turn > 0; turn--) {
          turns.next();
        }
      }
      while (turns.running() > 0) {
        turns.next();
      }
    }
    assertThat(stored).as("seed %d", seed).hasSize(1).containsExactlyElementsOf(winners);
  }

  @Test
  void theRefusalNamesTheChoiceWhichThenWorks() throws Exception {
    assertThatThrownBy(() -> Histories.writer(plain))
        .isInstanceOfSatisfying(
            LodestoneException.class,
            e -> assertThat(e.hint()).contains("conditional-writes=false"));
    Histories.write(chosen, Histories.some(1), 10);
    assertThat(Histories.read(plain)).isEqualTo(Histories.some(1));
    assertThat(root()).isEqualTo(VERSION_6);
  }

  @Test
  void aWriterWhoseAddressLacksTheChoiceFollowsTheRepository() throws Exception {
    memory.overwrite("repository.json", ByteString.copyFromUtf8(VERSION_6));
    Histories.write(plain, Histories.some(1), 10);
    assertThat(new RecoveryRecords(Repository.open(plain)).propose(1, "one")).isTrue();
    assertThat(new RecoveryRecords(Repository.open(plain)).propose(1, "other")).isFalse();
    assertThat(root()).isEqualTo(VERSION_6);
  }

  @Test
  void theChoiceOutlastsANewVersionAndADamagedRoot() throws Exception {
    Histories.write(chosen, Histories.some(1), 10);
    Repository running = Repository.open(plain);
    memory.overwrite("repository.json", ByteString.copyFromUtf8("damaged"));
    running.repairRoot();
    assertThat(root()).isEqualTo(VERSION_6);
    new RepositoryRoot(plain).require(Set.of(Feature.PREFIXES));
    assertThat(root()).isEqualTo(VERSION_6.replace('6', '8'));
  }

  @Test
  void aCopyDoesNotInheritTheChoice() throws Exception {
    Histories.write(chosen, Histories.some(1), 10);
    ObjectStore copy = new MemoryObjectStore();
    LineageCopier.copy(
        Repository.open(chosen),
        Repository.openOrCreate(copy),
        Histories.LINEAGE,
        new RepositoryCopySettings(Histories.HOLDER, 1, Histories.SMALL_PARTS, bytes -> {}));
    assertThat(Histories.read(copy)).isEqualTo(Histories.some(1));
    assertThat(ByteString.readFrom(copy.read("repository.json", 0, 100)).toStringUtf8())
        .isEqualTo(VERSION_6.replace("6", "10"));
  }

  @Test
  void droppingALineageRemovesTheBallotsOfItsLastWriter() throws Exception {
    Histories.write(chosen, Histories.some(1), 10);
    memory.overwrite("ballots/lineages/" + Histories.LINEAGE + "/log/9/vote", ByteString.EMPTY);
    LineageDrop.drop(Repository.open(chosen).log(Histories.LINEAGE), Clock.systemUTC().instant());
    assertThat(memory.list("ballots/", "")).isExhausted();
  }

  private String root() throws IOException {
    return ByteString.readFrom(memory.read("repository.json", 0, 100)).toStringUtf8();
  }
}
