package io.lodestone.cli.output;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.resolve.RecoveryMoment;
import java.io.BufferedReader;
import java.io.PrintWriter;
import java.io.StringReader;
import java.io.StringWriter;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

final class QuestionsTest {
  private final List<RecoveryMoment> moments =
      List.of(moment(RecoveryMoment.Kind.NEWEST, 9), moment(RecoveryMoment.Kind.MARK, 5));

  private static RecoveryMoment moment(RecoveryMoment.Kind kind, long revision) {
    return new RecoveryMoment(kind, new Lineage(7, 1), revision, Instant.EPOCH, kind.name());
  }

  private static Questions answering(String lines) {
    return new Questions(
        new BufferedReader(new StringReader(lines)), new PrintWriter(new StringWriter()), true);
  }

  @Test
  void asksAgainUntilAnswerNamesPoint() throws Exception {
    assertThat(answering("\n0\n3\nyes\n2\n").choose(moments)).contains(moments.get(1));
  }

  @Test
  void choosesNoPointAtEndOfInput() {
    assertThatThrownBy(() -> answering("3\n").choose(moments))
        .hasMessageContaining("nothing was changed");
  }
}
