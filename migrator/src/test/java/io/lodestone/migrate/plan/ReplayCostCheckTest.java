package io.lodestone.migrate.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.migrate.PreflightCheck;
import io.lodestone.migrate.lockstep.HistorySynthesisCost;
import io.lodestone.migrate.remedy.MigrationRemedy;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
final class ReplayCostCheckTest {
  @Test
  void acceptsShortReplay() {
    assertThat(ReplayCostCheck.of(new HistorySynthesisCost(900, 30_000), false).verdict())
        .isEqualTo(PreflightCheck.Verdict.FINE);
  }

  @ParameterizedTest
  @CsvSource({"1000000, false, WARNING", "1000000000, false, PROBLEM", "1000000000, true, WARNING"})
  void advisesWritingDataAfterRevisionBump(
      long bump, boolean begun, PreflightCheck.Verdict verdict) {
    PreflightCheck check = ReplayCostCheck.of(new HistorySynthesisCost(12, bump - 12), begun);

    assertThat(check.verdict()).isEqualTo(verdict);
    assertThat(check.remedies()).containsExactly(MigrationRemedy.WRITE_DATA);
  }
}
