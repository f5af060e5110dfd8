package io.lodestone.cli.output;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.api.Consent;
import io.lodestone.api.Harm;
import io.lodestone.api.HarmNotAcceptedException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringReader;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class QuestionsAcceptTest {
  private static final Harm WRITES = new Harm(Harm.Kind.LOST_WRITES, "m1 is ahead", "use it");
  private static final Harm TOKEN =
      new Harm(Harm.Kind.OLD_MEMBERS, "the token is the old one", "choose another");

  private final StringWriter shown = new StringWriter();

  @Test
  void asksOnlyAboutHarmsThatAreNotAccepted() throws IOException {
    Consent consent =
        questions("yes\n", true).accept(List.of(WRITES, TOKEN), Consent.to(Harm.Kind.LOST_WRITES));

    assertThat(consent).isEqualTo(Consent.to(Harm.Kind.LOST_WRITES, Harm.Kind.OLD_MEMBERS));
    assertThat(shown.toString()).contains("the token is the old one").doesNotContain("m1 is ahead");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "\n", "y\n", "y\nno\n"})
  void refusesUnlessEachHarmIsAccepted(String answers) {
    assertThatThrownBy(() -> questions(answers, true).accept(List.of(WRITES, TOKEN), Consent.NONE))
        .isInstanceOf(HarmNotAcceptedException.class);
  }

  @Test
  void takesNoAnswerWithoutTerminal() {
    assertThatThrownBy(() -> questions("yes\n", false).accept(List.of(WRITES), Consent.NONE))
        .isInstanceOfSatisfying(
            HarmNotAcceptedException.class, e -> assertThat(e.harms()).containsExactly(WRITES));
    assertThat(shown.toString()).isEmpty();
  }

  private Questions questions(String answers, boolean canAsk) {
    return new Questions(
        new BufferedReader(new StringReader(answers)), new PrintWriter(shown, true), canAsk);
  }
}
