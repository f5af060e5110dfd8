package io.lodestone.migrate.members;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
final class RedundancyTest {
  @ParameterizedTest
  @CsvSource({
    "3, 1, true",
    "3, 2, true",
    "5, 3, true",
    "4, 3, false",
    "3, 3, false",
    "1, 1, false"
  })
  void warnsIfClusterSurvivesFewerFailures(int before, int after, boolean warns) {
    assertThat(MemberReplacementChecks.redundancy(before, after).isPresent()).isEqualTo(warns);
  }
}
