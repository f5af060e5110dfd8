package io.lodestone.repository.retention;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.retention.RetentionPolicy.Every;
import io.lodestone.repository.retention.RetentionPolicy.Rule;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Words into promises. */
final class RetentionPolicyTest {
  @Test
  void theWordsOfTheManualAreUnderstood() {
    assertThat(
            RetentionPolicy.parse(
                "keep: any point for 48 h, hourly for 7 d, daily for 30 days, weekly for a year"))
        .isEqualTo(
            new RetentionPolicy(
                Duration.ofDays(2),
                List.of(
                    new Rule(Every.HOURLY, Duration.ofDays(7)),
                    new Rule(Every.DAILY, Duration.ofDays(30)),
                    new Rule(Every.WEEKLY, Duration.ofDays(366)))));
  }

  @Test
  void timesAreReadAsEverywhere() {
    assertThat(RetentionPolicy.parse("any point for 1h30min").anyPoint())
        .isEqualTo(Duration.ofMinutes(90));
    assertThat(RetentionPolicy.parse("any point for 2\u00a0weeks").anyPoint())
        .isEqualTo(Duration.ofDays(14));
    assertThat(RetentionPolicy.parse("any point for 1 year 6 months").anyPoint())
        .isEqualTo(Duration.ofDays(366 + 6 * 31));
  }

  @Test
  void basesAreCountedAlone() {
    assertThat(RetentionPolicy.parse("7 bases"))
        .isEqualTo(new RetentionPolicy(Duration.ZERO, List.of(), 7));
    assertThat(RetentionPolicy.parse("any point for a day, the last 3 bases").bases()).isEqualTo(3);
  }

  @Test
  void partsAreJoinedAsPeopleJoinThem() {
    RetentionPolicy both = RetentionPolicy.parse("any point for 90 min, 7 bases");
    assertThat(RetentionPolicy.parse("any point for 1 hour and 30 min and 7 snapshots"))
        .isEqualTo(RetentionPolicy.parse("7 backups; any point for 1h30min"))
        .isEqualTo(both);
  }

  @Test
  void whatIsSaidTwiceKeepsTheMoreOfBoth() {
    assertThat(RetentionPolicy.parse("any point for 7 d, any point for 2 d, 5 bases, 3 bases"))
        .isEqualTo(new RetentionPolicy(Duration.ofDays(7), List.of(), 5));
  }

  /** Of generated policies. */
  @Test
  void whatIsToldIsReadAsTheSame() {
    Random random = new Random(38);
    for (int i = 0; i < 2_000; i++) {
      List<Rule> rules =
          random
              .ints(random.nextInt(4), 0, Every.values().length)
              .mapToObj(
                  every -> new Rule(List.of(Every.values()).get(every), some(random).plusDays(31)))
              .toList();
      RetentionPolicy policy = new RetentionPolicy(some(random), rules, random.nextInt(40));
      assertThat(RetentionPolicy.parse(policy.text())).as(policy.text()).isEqualTo(policy);
    }
  }

  private static Duration some(Random random) {
    Duration unit =
        List.of(
                Duration.ofDays(1),
                Duration.ofHours(1),
                Duration.ofMinutes(1),
                Duration.ofMillis(1))
            .get(random.nextInt(4));
    return unit.multipliedBy(1 + random.nextInt(5_000));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "everything",
        "hourly",
        "hourly for 0 d",
        "hourly for -1 d",
        "hourly for 7",
        "any point for 48 h,",
        "any point for -48 h",
        "any point",
        "bases",
        "0 bases",
        "7",
        "yearly for 7 d"
      })
  void otherWordsAreRefused(String words) {
    assertThatThrownBy(() -> RetentionPolicy.parse(words))
        .isInstanceOf(LodestoneException.class)
        .hasMessageContaining("is not a retention rule");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "monthly for 12m",
        "any point for 6 M",
        "hourly for 120m",
        "7 bases, daily for 1y 6m",
        "any point for 2m15d"
      })
  void refusesUnitThatMeansMinutesOrMonths(String words) {
    assertThatThrownBy(() -> RetentionPolicy.parse(words))
        .isInstanceOf(UnsafeRetentionException.class)
        .hasMessageContaining("minutes or months");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"hourly for 59 min", "daily for 7 h", "weekly for 4 d", "monthly for 30 d"})
  void refusesRuleShorterThanItsPeriod(String words) {
    assertThatThrownBy(() -> RetentionPolicy.parse(words))
        .isInstanceOf(UnsafeRetentionException.class)
        .hasMessage("the rule '" + words + "' is shorter than its period");
  }

  @Test
  void acceptsRuleAsLongAsItsPeriod() {
    String words = "hourly for 1 h, daily for 1 d, weekly for 7 d, monthly for 31 d";

    assertThat(RetentionPolicy.parse(words).text()).isEqualTo(words);
  }

  @Test
  void pointsLieOnTheCalendarInUtc() {
    Instant wednesday = Instant.parse("2026-03-04T09:30:00Z");
    assertThat(RetentionPolicy.parse("hourly for 2 h").points(wednesday))
        .containsOnlyKeys(
            Instant.parse("2026-03-04T08:00:00Z"), Instant.parse("2026-03-04T09:00:00Z"));
    assertThat(RetentionPolicy.parse("weekly for 2 w, monthly for a month").points(wednesday))
        .containsOnlyKeys(
            Instant.parse("2026-02-23T00:00:00Z"),
            Instant.parse("2026-03-01T00:00:00Z"),
            Instant.parse("2026-03-02T00:00:00Z"));
  }
}
