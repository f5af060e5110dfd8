package io.lodestone.migrate.follow;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CatchUpReplicationTest {
  @ParameterizedTest(name = "lag {0}, {1} written and {2} replayed a second: {3}")
  @CsvSource({
    "51, 711, 707, false",
    "40, 5, 1, false",
    "90000, 1000, 1800, false",
    "800, 711, 707, true",
    "33000, 5700, 2400, true"
  })
  void onlyAGrowingLagOfMoreThanASecondIsFallingBehind(
      long lag, double written, double replayed, boolean fallingBehind) {
    assertThat(CatchUpReplication.isFallingBehind(lag, written, replayed)).isEqualTo(fallingBehind);
  }
}
