package io.lodestone.migrate.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.api.LodestoneException;
import io.lodestone.client.ClientRemedy;
import io.lodestone.migrate.directory.MigrationRequest;
import io.lodestone.migrate.remedy.MigrationRemedy;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class JournaledFailureTest {
  @Test
  void anotherProcessGetsTheSameHintAndRemedies() {
    LodestoneException failure =
        new LodestoneException("it failed", "mend it")
            .remediedBy(ClientRemedy.PROXY_STATUS, MigrationRemedy.RUN);
    LodestoneException read =
        JournaledFailure.of(JournaledFailure.facts(failure), MigrationRequest.CUTOVER);
    assertThat(read).hasMessage("it failed");
    assertThat(read.hint()).isEqualTo("mend it");
    assertThat(read.remedies()).isEqualTo(failure.remedies());
  }

  @Test
  void remediesOfOtherBuildsMayBeMissingOrUnknown() {
    Map<String, String> earlier = Map.of("message", "it failed", "hint", "mend it");
    Map<String, String> later =
        Map.of("message", "it failed", "hint", "mend it", "remedies", "NEW,RUN");
    assertThat(JournaledFailure.of(earlier, MigrationRequest.CUTOVER).remedies()).isEmpty();
    assertThat(JournaledFailure.of(later, MigrationRequest.CUTOVER).remedies())
        .containsExactly(MigrationRemedy.RUN);
  }
}
