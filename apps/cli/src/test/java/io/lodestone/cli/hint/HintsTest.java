package io.lodestone.cli.hint;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.Remedy;
import io.lodestone.repository.remedy.LineageRemedy;
import io.lodestone.repository.remedy.RepositoryRemedy;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class HintsTest {
  @Test
  void everyRemedyOnTheClassPathHasAText() throws IOException {
    for (Class<? extends Remedy> type : RemedyTypes.all()) {
      assertThat(Hints.covers(type)).as("Hints has a table for %s", type).isTrue();
      if (type.isEnum()) {
        assertThat(type.getEnumConstants())
            .allSatisfy(
                remedy -> assertThat(Hints.of("hint", List.of(remedy))).matches("hint \\(.+\\)"));
      }
    }
  }

  @Test
  void theClausesOfTheRemediesFollowTheHintInTheirOrder() {
    LodestoneException failure =
        new LodestoneException("it is damaged", "drop it, or begin again")
            .remediedBy(
                new LineageRemedy(LineageRemedy.Action.DROP, "7-1"), RepositoryRemedy.TAKE_BASE);

    assertThat(Hints.of(failure))
        .isEqualTo(
            "drop it, or begin again (lodestone backup drop --lineage 7-1; lodestone backup snapshot)");
  }

  @Test
  void aHintWithoutRemediesStaysAsItIs() {
    assertThat(Hints.of(new LodestoneException("it failed", "try again"))).isEqualTo("try again");
  }
}
