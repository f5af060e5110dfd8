package io.lodestone.backup.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.api.LodestoneException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ScheduleTextTest {
  /** A Thursday. */
  private static final Instant NOW = Instant.parse("2026-01-01T00:00:30Z");

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          daily at 02:30             | 01-01T02:30 01-02T02:30
          Every day at 2pm           | 01-01T14:00 01-02T14:00
          daily  at 12 am            | 01-02T00:00 01-03T00:00
          sundays at 5               | 01-04T05:00 01-11T05:00
          weekly on Tue at 23:59     | 01-06T23:59 01-13T23:59
          every 6h                   | 01-01T06:00 01-01T12:00
          every 10 minutes           | 01-01T00:10 01-01T00:20
          every hour                 | 01-01T01:00 01-01T02:00
          @every 24h                 | 01-02T00:00 01-03T00:00
          @daily                     | 01-02T00:00 01-03T00:00
          @weekly                    | 01-04T00:00 01-11T00:00
          monthly                    | 02-01T00:00 03-01T00:00
          30 2 * * *                 | 01-01T02:30 01-02T02:30
          */15 * * * *               | 01-01T00:15 01-01T00:30
          0 3 * * 0                  | 01-04T03:00 01-11T03:00
          0 3 * * 7                  | 01-04T03:00 01-11T03:00
          0 3 * * 1                  | 01-05T03:00 01-12T03:00
          0 3 * * 5-7                | 01-02T03:00 01-03T03:00 01-04T03:00 01-09T03:00
          0 3 * * sat-mon            | 01-03T03:00 01-04T03:00 01-05T03:00 01-10T03:00
          0 3 * * */3                | 01-03T03:00 01-04T03:00 01-07T03:00
          0 3 1,15 feb *             | 02-01T03:00 02-15T03:00
          0 30 3 ? * 1               | 01-04T03:30 01-11T03:30
          """)
  void isDueWhenItsWordsSay(String text, String expected) {
    List<String> times = List.of(expected.split(" ", -1));

    assertThat(Schedule.of(text, ZoneOffset.UTC).next(NOW, times.size()))
        .map(time -> time.toString().substring(5, 16))
        .isEqualTo(times);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          every 7h         | must divide
          every 90 minutes | must divide
          every so often   | is not an interval
          daily at 24:00   | no such time of day
          daily at 13pm    | no such time of day
          weekly at 03:00  | not a day of the week
          0 3 1 * 1        | set only one
          0 30 3 * ?       | sixth field
          0 3 * * 8        | not a day of the week
          61 3 * * *       | between 0 and 59
          nightly          | not recognized
          """)
  void whatHasNoClearMeaningIsRefused(String text, String reason) {
    assertThatThrownBy(() -> Schedule.of(text, ZoneOffset.UTC))
        .isInstanceOf(LodestoneException.class)
        .hasMessageContainingAll("'" + text + "' is not a schedule", reason);
  }

  @Test
  void anyWordsGiveAScheduleOrAHint() {
    List<String> words =
        List.of(
            "*",
            "?",
            "0",
            "7",
            "99",
            "1-5",
            "*/2",
            "*/0",
            "5/",
            ",",
            "-",
            "L",
            "#",
            "mon",
            "every",
            "at",
            "daily",
            "@",
            "2:30",
            "pm",
            "6h",
            "99999999999999999999");
    Random random = new Random(1);
    int accepted = 0;
    for (int i = 0; i < 5_000; i++) {
      String text =
          random
              .ints(1 + random.nextInt(5), 0, i % 2 == 0 ? 7 : words.size())
              .mapToObj(words::get)
              .collect(Collectors.joining(" "));
      try {
        assertThat(Schedule.of(text, ZoneOffset.UTC).next(NOW, 1)).as(text).hasSize(1);
        accepted++;
      } catch (LodestoneException e) {
        assertThat(e.hint()).as(text).isNotBlank();
      }
    }
    assertThat(accepted).isPositive();
  }
}
