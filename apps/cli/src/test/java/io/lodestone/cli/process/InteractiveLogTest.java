package io.lodestone.cli.process;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.LoggingEvent;
import java.nio.charset.Charset;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.slf4j.event.KeyValuePair;

@NullMarked
final class InteractiveLogTest {
  private final InteractiveLog terminal = new InteractiveLog(/* besideSteps= */ true);

  @Test
  void printsStepOnceForAllMachines() {
    String text =
        step("turn automatic repair on for cp1", "cp1")
            + encode(terminal, Level.INFO, "waiting", "for", "cp1")
            + step("turn automatic repair on for cp2", "cp2")
            + step("start the new member cp4", "cp4")
            + step("start the new member cp5", "cp5");

    assertThat(text.lines())
        .containsExactly(
            "turn automatic repair on for each machine",
            "waiting for cp1",
            "start the new member cp4",
            "start the new member cp5");
  }

  @Test
  void printsCheckAsWarningAndHint() {
    String text =
        encode(terminal, Level.WARN, "a check warns", "found", "one voter", "hint", "add two");

    assertThat(text.lines()).containsExactly("warning: one voter", "hint:    add two");
  }

  @Test
  void keepsAllDetailsInOneLineAwayFromTerminal() {
    InteractiveLog pipe = new InteractiveLog(/* besideSteps= */ false);

    assertThat(encode(pipe, Level.WARN, "a check warns", "found", "one voter", "hint", "add two"))
        .isEqualTo("warning: a check warns (found: one voter; hint: add two)\n");
  }

  private String step(String step, String machine) {
    return encode(terminal, Level.INFO, "changing a machine", "step", step, "machine", machine);
  }

  private static String encode(InteractiveLog log, Level level, String message, String... pairs) {
    LoggingEvent event = new LoggingEvent();
    event.setLevel(level);
    event.setMessage(message);
    for (int i = 0; i < pairs.length; i += 2) {
      event.addKeyValuePair(new KeyValuePair(pairs[i], pairs[i + 1]));
    }
    return new String(log.encode(event), Charset.defaultCharset());
  }
}
