package io.lodestone.migrate.cold;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
final class RaftIndexEstimateTest {
  @ParameterizedTest
  @CsvSource({"1, 20001", "100000, 200000", "9000000, 9500000"})
  void allowsOneMoreEntryPerRevisionWithinBounds(long revision, long index) {
    assertThat(RaftIndexEstimate.atRevision(revision)).isEqualTo(index);
  }
}
