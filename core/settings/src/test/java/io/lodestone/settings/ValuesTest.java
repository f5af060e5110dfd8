package io.lodestone.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What people write for one value, and what is understood. */
final class ValuesTest {
  private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");

  /** 13:00 in Berlin. */
  private static final Instant NOW = Instant.parse("2026-12-24T12:00:00Z");

  private final Times times = new Times(Clock.fixed(NOW, BERLIN));

  @ParameterizedTest
  @CsvSource({
    "300ms, PT0.3S",
    "1.5h, PT1H30M",
    "0.5h, PT30M",
    ".5s, PT0.5S",
    "1h30m, PT1H30M",
    "1h2m3.5s, PT1H2M3.5S",
    "1H30M, PT1H30M",
    "5 s, PT5S",
    "10 minutes, PT10M",
    "1 hour and 30 min, PT1H30M",
    "2 days 6 h, PT54H",
    "1w, PT168H",
    "PT1H30M, PT1H30M",
    "P1D, PT24H",
    "-.5ms, PT-0.0005S",
    "0, PT0S"
  })
  void durations(String text, Duration duration) {
    assertThat(Durations.parse(text)).contains(duration);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "soon", "5", "5x", "1h30", "h", "1m,", "9999999h", "PT", "- 5s", "P1Y"})
  void whatIsNoDuration(String text) {
    assertThat(Durations.parse(text)).isEmpty();
    assertThatThrownBy(() -> Durations.positive(text))
        .isInstanceOf(InvalidConfigException.class)
        .hasMessageContaining("'" + text + "'");
  }

  @Test
  void aNumberAloneCountsWhatItsPlaceCounts() {
    assertThat(Durations.positive("5", "s")).isEqualTo(Duration.ofSeconds(5));
    assertThat(Durations.positive("200ms", "s")).isEqualTo(Duration.ofMillis(200));
    assertThat(Sizes.positive("8", "MiB")).isEqualTo(8 << 20);
    assertThat(Sizes.limit("0", "MiB")).isZero();
    assertThat(Sizes.positive("8 kB", "MiB")).isEqualTo(8000);
  }

  /** What is written by Java is read as the same again, also in pieces. */
  @Test
  void anyDurationIsReadAsItWasWritten() {
    Random random = new Random(38);
    for (int i = 0; i < 2_000; i++) {
      Duration duration = Duration.ofNanos(random.nextLong() >> random.nextInt(63));
      assertThat(Durations.parse(duration.toString())).contains(duration);
      Duration size = duration.abs();
      String inPieces =
          String.join(
              random.nextBoolean() ? " " : "",
              size.toHours() + "h",
              size.toMinutesPart() + "m",
              size.toSecondsPart() + "s",
              size.toNanosPart() + "ns");
      assertThat(Durations.parse(inPieces)).contains(size);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "8 MiB, 8388608",
    "8MiB, 8388608",
    "8M, 8388608",
    "8Mi, 8388608",
    "8 MB, 8000000",
    "8 GB, 8000000000",
    "1.5 KiB, 1536",
    "1024, 1024",
    "'1,048,576', 1048576",
    "512 bytes, 512",
    "3B, 3"
  })
  void sizes(String text, long bytes) {
    assertThat(Sizes.parse(text)).contains(bytes);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "big", "8 XB", "-1", "99999999 TB", "MiB"})
  void whatIsNoSize(String text) {
    assertThat(Sizes.parse(text)).isEmpty();
  }

  @Test
  void aSizeThatMayMeanTwoIsExplained() {
    assertThat(Sizes.remark("8 GB")).contains("interpreting '8 GB' as 8000000000 bytes");
    assertThat(Sizes.remark("8G")).contains("interpreting '8G' as 8589934592 bytes");
    assertThat(Sizes.remark("8 GiB")).isEmpty();
    assertThat(Sizes.remark("1024")).isEmpty();
  }

  @Test
  void numbersMayComeInGroups() {
    assertThat(Numbers.parse("10,000")).contains(10_000L);
    assertThat(Numbers.parse(" 10_000_000 ")).contains(10_000_000L);
    assertThat(Numbers.parse("-5")).contains(-5L);
    assertThat(Numbers.parse("10.000")).isEmpty();
    assertThat(Numbers.parse("10,00")).isEmpty();
    assertThat(Numbers.parse("99999999999999999999")).isEmpty();
    assertThat(Numbers.parse("٤٢")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "2026-11-01T12:00:00Z, 2026-11-01T12:00:00Z",
    "2026-11-01T13:00:00.123456789+01:00, 2026-11-01T12:00:00.123456789Z",
    "2026-12-24 06:40:54, 2026-12-24T05:40:54Z",
    "'2026-12-24 06:40:54,123', 2026-12-24T05:40:54.123Z",
    "2026-12-24T06:40, 2026-12-24T05:40:00Z",
    "2026-12-24T06:40:54z, 2026-12-24T06:40:54Z",
    "2026-12-24 06:40:54 UTC, 2026-12-24T06:40:54Z",
    "2026-12-24 06:40:54 +0530, 2026-12-24T01:10:54Z",
    "2026-12-24 06:40 America/New_York, 2026-12-24T11:40:00Z",
    "2026/12/24, 2026-12-23T23:00:00Z",
    "24.12.2026 06:40, 2026-12-24T05:40:00Z",
    "12/24/2026 6:40 am, 2026-12-24T05:40:00Z",
    "06:40, 2026-12-24T05:40:00Z",
    "13:01, 2026-12-23T12:01:00Z",
    "13:00, 2026-12-24T12:00:00Z",
    "yesterday 14:00, 2026-12-23T13:00:00Z",
    "Yesterday at 14:00, 2026-12-23T13:00:00Z",
    "today, 2026-12-23T23:00:00Z",
    "now, 2026-12-24T12:00:00Z",
    "10 minutes ago, 2026-12-24T11:50:00Z",
    "an hour ago, 2026-12-24T11:00:00Z",
    "now-1h30m, 2026-12-24T10:30:00Z",
    "Thu Dec 24 12:24:39 UTC 2026, 2026-12-24T12:24:39Z",
    "'Thu, 24 Dec 2026 11:24:39 GMT', 2026-12-24T11:24:39Z",
    "'Dec 24, 2026 12:25:08 PM', 2026-12-24T11:25:08Z",
    "Dec 25 06:00:00, 2025-12-25T05:00:00Z"
  })
  void timesInBerlin(String text, Instant time) {
    assertThat(times.parse(text)).isEqualTo(time);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "soon",
        "noon",
        "48213",
        "2026",
        "25:00",
        "06:60",
        "13:00 pm",
        "2026-02-31",
        "ago",
        "01/02/2026",
        "2026-12-24 2026-12-25",
        "06:40 07:40",
        "06:40 XYZ",
        "- 5",
        "24",
        "Dec",
        "-1h ago",
        "2026-10-25 02:30",
        "2026-03-29 02:30"
      })
  void whatIsNoTimeOrMayMeanTwo(String text) {
    assertThatThrownBy(() -> times.parse(text))
        .isInstanceOf(InvalidConfigException.class)
        .hasMessageStartingWith("'" + text + "' is not a time");
  }

  @ParameterizedTest
  @CsvSource({
    "monday 14:00, a weekday needs a date",
    "Thu 06:40 UTC, a weekday needs a date",
    "sunday, a weekday needs a date",
    "Mon Dec 24 12:24:39 UTC 2026, 2026-12-24 is a Thursday",
    "friday yesterday 14:00, 2026-12-23 is a Wednesday"
  })
  void refusesWeekdayWithoutMatchingDate(String text, String reason) {
    assertThatThrownBy(() -> times.parse(text))
        .isInstanceOf(InvalidConfigException.class)
        .hasMessageEndingWith(reason);
  }

  @Test
  void aTimeThatIsNotPlainIsExplained() {
    assertThat(times.remark("yesterday 14:00"))
        .contains("interpreting 'yesterday 14:00' as 2026-12-23T14:00+01:00");
    assertThat(times.remark("2026-11-01T12:00:00Z")).isEmpty();
  }

  /** As tools write them, with any digits of a second; and nothing but a refusal for any scrap. */
  @Test
  void anyTimeIsReadAsItWasWrittenAndAnyScrapIsRefusedWithAHint() {
    Random random = new Random(38);
    for (int i = 0; i < 2_000; i++) {
      Instant time = NOW.minusNanos(random.nextLong() >>> 6 >>> random.nextInt(40));
      String utc = time.toString();
      assertThat(times.parse(utc)).isEqualTo(time);
      assertThat(times.parse(utc.replace("T", " ").replace("Z", " UTC"))).isEqualTo(time);
      String scrap = scrap(random, utc + " yesterday ago 1h+-:/,.pm");
      try {
        assertThat(times.parse(scrap)).isNotNull();
      } catch (InvalidConfigException e) {
        assertThat(e.hint()).startsWith("include the time zone");
      }
    }
  }

  private static String scrap(Random random, String letters) {
    StringBuilder text = new StringBuilder();
    for (int i = random.nextInt(12); i >= 0; i--) {
      int from = random.nextInt(letters.length());
      text.append(letters, from, Math.min(letters.length(), from + 1 + random.nextInt(8)));
    }
    return text.toString();
  }

  @ParameterizedTest
  @CsvSource({
    "Europe/Berlin, Europe/Berlin",
    "europe/berlin, Europe/Berlin",
    "utc, UTC",
    "z, Z",
    "+0530, +05:30",
    "UTC+2, UTC+02:00",
    "UTC+02:00, +02:00"
  })
  void zones(String text, String zone) {
    assertThat(Zones.required(text)).hasToString(zone);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "Berlin", "Mars/Olympus", "+99:00", "+5 h"})
  void whatIsNoZone(String text) {
    assertThatThrownBy(() -> Zones.required(text))
        .isInstanceOf(InvalidConfigException.class)
        .hasMessage("'" + text + "' is not a time zone");
  }

  /** Whatever is typed, a value is read or refused with a hint, and nothing else is thrown. */
  @Test
  void anyScrapIsReadOrRefused() {
    Random random = new Random(38);
    List<Function<String, Object>> readers =
        List.of(
            Durations::positive,
            Sizes::positive,
            text -> Numbers.between(0, 99, text),
            Booleans::required,
            Zones::required,
            ListenAddress::parse,
            MemberUrls::cluster);
    for (int i = 0; i < 3_000; i++) {
      String text =
          scrap(
              random,
              "m1=http://[::1]:2380,99999999999 GiB+01:00 1.5h30 \u00a0\u2007\u0661yes%\u0000");
      for (Function<String, Object> reader : readers) {
        try {
          assertThat(reader.apply(text)).isNotNull();
        } catch (InvalidConfigException e) {
          assertThat(e.hint()).isNotEmpty();
        }
      }
    }
  }

  /** Every size that is told in whole units, and every number in groups, is read as itself. */
  @Test
  void anySizeAndNumberIsReadAsItWasWritten() {
    Random random = new Random(38);
    for (int i = 0; i < 2_000; i++) {
      long number = random.nextLong() >> random.nextInt(63);
      assertThat(Numbers.parse(String.format(Locale.ROOT, "%,d", number))).contains(number);
      assertThat(Numbers.parse(Long.toString(number))).contains(number);
      int unit = random.nextInt(4);
      long count = random.nextInt(1 << 20);
      String name = "kMGT".substring(unit, unit + 1);
      assertThat(Sizes.parse(count + " " + name + "iB")).contains(count << (10 * (unit + 1)));
      assertThat(Sizes.parse(count + name + "B")).contains(count * (long) Math.pow(1000, unit + 1));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"~/a", "~", "${HOME}/a", "/a/$HOST/b", " ", "a\u0000"})
  void whatIsNoPathHere(String text) {
    assertThatThrownBy(() -> FilePaths.parse(text))
        .isInstanceOf(InvalidConfigException.class)
        .hasMessageStartingWith("'" + text);
  }

  @ParameterizedTest
  @ValueSource(strings = {"/", "a/~", "/~/b", "~backup", "$RECYCLE.BIN/a$b", "g\u00e4rten/a b"})
  void paths(String text) {
    assertThat(FilePaths.parse(text)).isEqualTo(Path.of(text));
  }

  @Test
  void listsMayHaveBlanks() {
    assertThat(Lists.parse("a:1, b:2 ,, c:3,")).containsExactly("a:1", "b:2", "c:3");
    assertThat(Lists.parse("a:1\r\nb:2,\nc:3\n")).containsExactly("a:1", "b:2", "c:3");
    assertThat(Lists.parse(" ")).isEmpty();
  }

  @Test
  void blanksOfWebPagesAndTabsAreBlanks() {
    assertThat(Durations.parse("10\u00a0minutes\t")).contains(Duration.ofMinutes(10));
    assertThat(Sizes.parse("8\u202fMiB")).contains(8L << 20);
    assertThat(Numbers.parse("10\u202f000")).contains(10_000L);
    assertThat(times.parse("yesterday\u00a014:00")).isEqualTo(times.parse("yesterday 14:00"));
  }
}
