package io.lodestone.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class QuantitiesTest {
  @Test
  void onlyOneIsSingular() {
    assertThat(Quantities.count(0, "base")).isEqualTo("0 bases");
    assertThat(Quantities.count(1, "base")).isEqualTo("1 base");
    assertThat(Quantities.count(2, "entry", "entries")).isEqualTo("2 entries");
  }

  @ParameterizedTest
  @CsvSource({"1023, 1023 B", "1536, 1.5 KiB", "1048575, 1.0 MiB", "9223372036854775807, 8.0 EiB"})
  void aSizeHasTheLargestUnitThatFits(long bytes, String shown) {
    assertThat(Quantities.bytes(bytes)).isEqualTo(shown);
  }

  @ParameterizedTest
  @CsvSource({"104, 104 ms", "2288, 2.3 s", "5000, 5 s", "795543, 13 min", "604800000, 7 d"})
  void aDurationIsRounded(long millis, String shown) {
    assertThat(Quantities.duration(Duration.ofMillis(millis))).isEqualTo(shown);
  }

  @Test
  void decimalsAreRoundedAsByAFormatter() {
    for (int count = 1025; count < 9950; count++) {
      assertThat(Quantities.bytes(count))
          .isEqualTo(String.format(Locale.ROOT, "%.1f KiB", count / 1024.0));
      if (count % 1000 != 0) {
        assertThat(Quantities.duration(Duration.ofMillis(count)))
            .isEqualTo(String.format(Locale.ROOT, "%.1f s", count / 1000.0));
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"1, just now", "119, 119 seconds ago", "10800, 3 hours ago", "-172800, in 2 days"})
  void anAgeHasTheLargestUnitOfWhichThereAreTwo(long seconds, String shown) {
    Instant now = Instant.parse("2026-11-01T12:00:00Z");

    assertThat(Quantities.age(now.minusSeconds(seconds), now)).isEqualTo(shown);
  }
}
