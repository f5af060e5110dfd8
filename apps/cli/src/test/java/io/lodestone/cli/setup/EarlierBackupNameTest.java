package io.lodestone.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.lineage.Succession;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
final class EarlierBackupNameTest {
  private static final Instant NOW = Instant.parse("2026-11-01T12:00:00Z");

  @ParameterizedTest
  @CsvSource({
    "RECOVERY, 2026-03-03T10:00:59Z, 'backup before the recovery of 3 March, 10:00 UTC'",
    "CUTOVER, 2025-12-31T23:59:00Z, 'backup before the migration of 31 December 2025, 23:59 UTC'",
    "OBSERVATION, 2026-03-03T10:00:00Z, earlier backup"
  })
  void namesOnlyRecordedOperations(Succession.Cause cause, Instant at, String name) {
    Succession.Position next = new Succession.Position(new Lineage(7, 1).toString(), 0, at);
    Succession end = new Succession(cause, at, next, 1, List.of(), Optional.empty());

    assertThat(EarlierBackupName.of(Optional.of(end), NOW)).isEqualTo(name);
  }
}
