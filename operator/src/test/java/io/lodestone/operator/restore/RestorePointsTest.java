package io.lodestone.operator.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.operator.crd.ConditionException;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.RepositoryDescription.LineageDescription;
import io.lodestone.repository.RepositoryDescription.Range;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Which lineage a restore means, after a cluster was lost, came back empty, and was restored. */
final class RestorePointsTest {
  private static final LineageDescription LOST = lineage(1, 500, 0, 100);
  private static final LineageDescription EMPTY = lineage(2, 1, 110, 120);
  private static final LineageDescription RESTORED = lineage(3, 900, 130, 200);
  private static final List<LineageDescription> ALL = List.of(LOST, EMPTY, RESTORED);
  private static final RestorePoints NEWEST =
      new RestorePoints(Optional.empty(), Optional.empty(), Optional.empty());

  @Test
  void theNewestStateIsNeverThatOfAClusterThatCameBackEmpty() {
    assertThat(NEWEST.choose(List.of(LOST, EMPTY))).isEqualTo(LOST);
  }

  @Test
  void aTimeChoosesTheLineageThatWasWrittenThen() {
    assertThat(at(Instant.ofEpochSecond(90)).choose(ALL)).isEqualTo(LOST);
    assertThat(at(Instant.ofEpochSecond(140)).choose(ALL)).isEqualTo(RESTORED);
    assertThatThrownBy(() -> at(Instant.ofEpochSecond(115)).choose(ALL))
        .hasMessageContaining("no history");
  }

  @Test
  void aRevisionThatSeveralLineagesHaveNeedsTheNameOfOne() {
    assertThat(new RestorePoints(Optional.empty(), Optional.of(600L), Optional.empty()).choose(ALL))
        .isEqualTo(RESTORED);
    assertThatThrownBy(
            () ->
                new RestorePoints(Optional.empty(), Optional.of(400L), Optional.empty())
                    .choose(ALL))
        .isInstanceOfSatisfying(
            ConditionException.class,
            e -> assertThat(e.hint()).contains(LOST.lineage() + " (revisions 1 to 500"));
    assertThat(
            new RestorePoints(
                    Optional.of(LOST.lineage().toString()), Optional.of(400L), Optional.empty())
                .choose(ALL))
        .isEqualTo(LOST);
  }

  @Test
  void theNewestStateOfSeveralLineagesIsNotGuessed() {
    assertThatThrownBy(() -> NEWEST.choose(ALL)).hasMessageContaining("several histories");
  }

  private static RestorePoints at(Instant time) {
    return new RestorePoints(Optional.empty(), Optional.empty(), Optional.of(time));
  }

  private static LineageDescription lineage(
      int timeline, long lastRevision, long fromSecond, long toSecond) {
    Range range =
        new Range(
            1, lastRevision, Instant.ofEpochSecond(fromSecond), Instant.ofEpochSecond(toSecond));
    return new LineageDescription(
        new Lineage(7, timeline),
        Optional.empty(),
        List.of(range),
        List.of(),
        List.of(),
        List.of(),
        Optional.empty(),
        Optional.empty(),
        1,
        1,
        1);
  }
}
