package io.lodestone.repository;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lodestone.api.BuildInfo;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.notes.AgentBuild;
import io.lodestone.repository.notes.AgentBuilds;
import io.lodestone.repository.objects.MemoryObjectStore;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupAudit;
import io.lodestone.repository.verdict.BackupVerdict;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class AgentBuildsTest {
  private static final BuildInfo EARLIER = new BuildInfo("0.0.9", "0123456789ab");

  private final ObjectStore store = new MemoryObjectStore();
  private Repository repository;
  private AgentBuilds builds;

  @BeforeEach
  void writeBackup() throws Exception {
    Histories.write(store, new LongHistory(1).nextStretch(), 50);
    repository = Repository.open(store);
    builds = new AgentBuilds(new EntryLog(store, ContentCipher.NONE, Histories.LINEAGE));
  }

  @Test
  void recordsAnUpgradeButNoRestart() throws IOException {
    builds.record(EARLIER, Instant.EPOCH);

    for (int start = 0; start < 2; start++) {
      BackupVerdict unused = audit().runAndRecord("source", false);
    }

    assertThat(recorded()).containsExactly(EARLIER, BuildInfo.current());
  }

  @Test
  void doesNotRecordReaders() throws IOException {
    BackupVerdict unused = audit().run();

    assertThat(recorded()).isEmpty();
  }

  @Test
  void keepsTheNewestHundred() throws IOException {
    for (int i = 0; i < 100; i++) {
      builds.record(new BuildInfo("0.0." + i, BuildInfo.UNKNOWN), Instant.EPOCH);
    }
    builds.record(EARLIER, Instant.EPOCH);

    assertThat(recorded()).hasSize(100).endsWith(EARLIER);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "{}", "{\"builds\":[{}]}", "{\"builds\":[null]}", "{\"builds\":["})
  void replacesDamagedNote(String content) throws IOException {
    store.overwrite(
        "lineages/" + Histories.LINEAGE + "/checks/builds.json", ByteString.copyFromUtf8(content));

    assertThat(audit().runAndRecord("source", false).problem()).isEmpty();

    assertThat(recorded()).containsExactly(BuildInfo.current());
  }

  private BackupAudit audit() {
    return new BackupAudit(repository, Histories.LINEAGE, Clock.systemUTC());
  }

  private List<BuildInfo> recorded() throws IOException {
    return new AgentBuilds(repository.log(Histories.LINEAGE))
        .read().stream().map(AgentBuild::build).toList();
  }
}
