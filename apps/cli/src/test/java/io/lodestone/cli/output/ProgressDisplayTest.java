package io.lodestone.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import me.tongfei.progressbar.DelegatingProgressBarConsumer;
import me.tongfei.progressbar.ProgressBar;
import org.junit.jupiter.api.Test;

final class ProgressDisplayTest {
  @Test
  void countsIfTotalIsUnknown() {
    assertThat(lines(bar -> bar.stepTo(2870)))
        .noneMatch(line -> line.contains("?") || line.contains("%"))
        .last()
        .asString()
        .startsWith("restored 2870 rows (0:00:");
  }

  @Test
  void drawsBarOnceTotalIsKnown() {
    assertThat(lines(bar -> bar.maxHint(200).stepTo(50)))
        .last()
        .asString()
        .contains("25%", "50/200 rows")
        .doesNotContain("?");
  }

  private static List<String> lines(Consumer<ProgressBar> work) {
    List<String> lines = new CopyOnWriteArrayList<>();
    try (ProgressBar bar =
        ProgressDisplay.builder("restored", " rows", 1)
            .setConsumer(new DelegatingProgressBarConsumer(lines::add, 100))
            .build()) {
      work.accept(bar);
    }
    return lines;
  }
}
