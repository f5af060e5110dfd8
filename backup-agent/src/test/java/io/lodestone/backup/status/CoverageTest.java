package io.lodestone.backup.status;

import static java.time.Instant.EPOCH;
import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.describe.RepositoryDescription.Gap;
import io.lodestone.repository.describe.RepositoryDescription.LineageDescription;
import io.lodestone.repository.describe.RepositoryDescription.Range;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class CoverageTest {
  @Test
  void omitsSkippedRevisionsButReportsDamageBeforeThem() {
    Range restored = new Range(100, 110, EPOCH, EPOCH);
    LineageDescription stored =
        new LineageDescription(
            new Lineage(1, 1),
            Optional.empty(),
            List.of(new Range(1, 9, EPOCH, EPOCH), restored),
            List.of(),
            List.of(),
            List.of(),
            Optional.empty(),
            Optional.empty(),
            0,
            0,
            0,
            List.of(new Gap(10, 99, EPOCH, EPOCH)));

    assertThat(Coverage.of(stored, stored.ranges()).gaps()).isEmpty();
    assertThat(Coverage.of(stored, List.of(new Range(1, 5, EPOCH, EPOCH), restored)).gaps())
        .extracting(Coverage.Gap::cause)
        .containsExactly(Coverage.Cause.DAMAGED);
  }
}
