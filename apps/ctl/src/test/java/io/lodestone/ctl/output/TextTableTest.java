package io.lodestone.ctl.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.ctl.syntax.GoDurations;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sizes, durations and long cells, as Go's libraries write them. */
final class TextTableTest {
  @ParameterizedTest
  @CsvSource({
    "9,9 B",
    "999,999 B",
    "1000,1.0 kB",
    "9950,10 kB",
    "24500,24 kB",
    "24576,25 kB",
    "999999,1000 kB",
    "2147483648,2.1 GB"
  })
  void sizesHaveTwoDigitsAtLeast(long bytes, String text) {
    assertThat(TextTable.size(bytes)).isEqualTo(text);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"0s", "999ns", "1.5\u00b5s", "2.883347ms", "1.003607457s", "1m0s", "2h0m0.5s"})
  void durationsAreWrittenAsTheyAreRead(String text) {
    assertThat(GoDurations.format(GoDurations.parse(text))).isEqualTo(text);
  }

  @Test
  void aLongCellIsWrappedAtItsBlanks() {
    assertThat(
            new TextTable(
                    List.of("id", "errors"),
                    List.of(List.of("1", "memberID:10276657743932975437 alarm:NOSPACE ")))
                .boxed())
        .containsExactly(
            "+----+--------------------------------+",
            "| ID |             ERRORS             |",
            "+----+--------------------------------+",
            "|  1 |  memberID:10276657743932975437 |",
            "|    |                 alarm:NOSPACE  |",
            "+----+--------------------------------+");
  }
}
