package io.lodestone.restore.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.journal.JournalLocation;
import io.lodestone.repository.point.LogTail;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.repository.write.TakeoverTimeout;
import io.lodestone.restore.plan.RecoveryListener;
import io.lodestone.restore.recover.ModelData;
import io.lodestone.restore.recover.OutageJournalFiles;
import io.lodestone.restore.recover.OutageJournalHost;
import io.lodestone.restore.recover.OutageJournals;
import io.lodestone.restore.recover.RepositoryRecoverySource;
import io.lodestone.restore.recover.SimulatedAgent;
import io.lodestone.restore.recover.SimulatedOutage;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.testkit.simulation.SimulatedProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An outage journal with revision 3, beside a backup that ends at revision 2. */
@NullMarked
final class OutageJournalGuardsTest extends RepairFixture implements RecoveryListener {
  private static final String FOLDER = "/var/lib/lodestone/lodestone-journal.0123456789abcdef";

  private final SimulatedProcess process = simulation.newProcess("recover");
  private Repository repository;
  private Lineage lineage;
  private RepositoryRecoverySource source;

  @Override
  public void warning(String text) {
    told.add(text);
  }

  @BeforeEach
  void writeJournal() throws Exception {
    start(1);
    events.write();
    repository = Repository.open(world.bucket);
    lineage = new Lineage(cluster.id, 1);
    new SimulatedOutage(machine, lineage, cluster.committed).writeJournal(repository, events.agent);
    source = (RepositoryRecoverySource) backup();
  }

  @AfterEach
  void closeSource() throws IOException {
    source.close();
  }

  private OutageJournals journalsOf(Lineage chosen) throws IOException {
    return new OutageJournals(source, chosen, process, site()::createScratch, this);
  }

  private List<OutageJournals.Found> find(Lineage chosen) throws Exception {
    try (OutageJournals journals = journalsOf(chosen)) {
      return journals.find("host", new OutageJournalFiles(machine.seenBy(process)));
    }
  }

  private Optional<String> store(OutageJournals.Found found)
      throws IOException, InterruptedException {
    try (OutageJournals journals = journalsOf(lineage)) {
      return journals.store(found);
    }
  }

  private long backedUpRevision() throws IOException {
    return LogTail.read(repository.log(lineage)).orElseThrow().revision();
  }

  @Test
  void storesJournalOnce() throws Exception {
    write(FOLDER + "/000000001.journal", "");
    assertThat(find(lineage)).hasSize(1);

    assertThat(store(find(lineage).get(0))).isEmpty();

    assertThat(backedUpRevision()).isEqualTo(3);
    assertThat(find(lineage)).isEmpty();
    assertThat(told).isEmpty();
  }

  @Test
  void releasesLineageAndDoesNotClaimItAgain() throws Exception {
    OutageJournals.Found found = find(lineage).get(0);
    assertThat(store(found)).isEmpty();
    assertThat(
            new EntryLog(world.bucket, ContentCipher.NONE, lineage)
                .writer()
                .orElseThrow()
                .released())
        .isTrue();

    bucketIsReadOnly = true;
    assertThat(store(found)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"false,3", "true,3", "true,4"})
  void appendsNothingToOtherHistory(boolean duringClaim, long otherRevision) throws Exception {
    DurableFiles.deleteTree(machine.disk.path(FOLDER));
    new SimulatedOutage(machine, lineage, cluster.committed.with(70))
        .writeJournal(repository, events.agent);
    OutageJournals.Found found = find(lineage).get(0);
    simulation.runFor(Duration.ofMinutes(1));
    cluster.committed = cluster.committed.upTo(2).with(80).with(81).upTo(otherRevision);
    FutureTask<Boolean> otherAgent =
        new FutureTask<>(
            () -> {
              events.agent.backUp(
                  repository, cluster, SimulatedAgent.settingsOf(List.of(machine)), false);
              return true;
            });
    if (duringClaim) {
      source.close();
      source =
          (RepositoryRecoverySource)
              world.backup(otherAgent, Optional.empty(), Optional.empty(), Duration.ZERO);
    } else {
      otherAgent.run();
      bucketIsReadOnly = true;
    }

    process.start(() -> store(found).ifPresent(told::add));
    simulation.runFor(Duration.ofMinutes(1));

    assertThat(process.failure()).isEmpty();
    assertThat(otherAgent).succeedsWithin(Duration.ZERO);
    assertThat(backedUpRevision()).isEqualTo(otherRevision);
    assertThat(told)
        .hasSize(otherRevision < found.revision() ? 1 : 0)
        .allMatch(text -> text.contains("do not continue it"));
  }

  @Test
  void ignoresJournalOfAnotherLineage() throws Exception {
    assertThat(find(new Lineage(cluster.id, 2))).isEmpty();
  }

  @Test
  void skipsTornLastFileWithWarning() throws Exception {
    write(FOLDER + "/000000001.journal", "torn");

    assertThat(find(lineage)).extracting(OutageJournals.Found::revision).containsExactly(3L);
    assertThat(told).singleElement().asString().contains("cannot read", "000000001.journal");
  }

  @Test
  void neverReadsUntrustedFolder() throws Exception {
    OutageJournalHost untrusted =
        new OutageJournalHost() {
          @Override
          public List<Folder> findOutageJournals(List<JournalLocation> recorded) {
            return List.of(
                new Folder(
                    FOLDER, List.of("000000000.journal"), Optional.of("it belongs to nobody")));
          }

          @Override
          public byte[] readOutageJournal(String file, long offset) {
            throw new AssertionError("has read " + file);
          }
        };
    try (OutageJournals journals = journalsOf(lineage)) {
      assertThat(journals.find("host", untrusted)).isEmpty();
    }
    assertThat(told).singleElement().asString().contains("belongs to nobody");
  }

  @Test
  void claimsNothingAfterNextTimelineHasBegun() throws Exception {
    cluster.committed = ModelData.EMPTY;
    events.agent.backUp(repository, cluster, SimulatedAgent.settingsOf(List.of(machine)), true);
    bucketIsReadOnly = true;

    assertThat(store(find(lineage).get(0))).isEmpty();

    assertThat(told).singleElement().asString().contains("do not continue it");
  }

  @Test
  void waitsForLiveAgentAndThenGivesUp() throws Exception {
    OutageJournals.Found found = find(lineage).get(0);
    events.agent.clockError = Duration.ofSeconds(14); // Its heartbeat outlasts the wait.
    RepositoryWriter agent = events.agent.openWriter(repository, cluster.id);
    try (agent) {
      process.start(() -> store(found).ifPresent(told::add));
      simulation.runFor(TakeoverTimeout.WHEN_SILENT.silence());
      assertThat(told).isEmpty();
      simulation.runFor(Duration.ofMinutes(1));
    }

    assertThat(told).singleElement().asString().contains("cannot be stored");
    assertThat(backedUpRevision()).isEqualTo(2);
  }
}
