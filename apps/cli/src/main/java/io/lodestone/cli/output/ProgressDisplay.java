package io.lodestone.cli.output;

import java.util.Optional;
import me.tongfei.progressbar.ProgressBar;
import me.tongfei.progressbar.ProgressBarBuilder;

/**
 * Shows a progress bar on standard error during a long operation. Shows nothing if standard error
 * is not a terminal.
 */
public final class ProgressDisplay implements AutoCloseable {
  private final Optional<ProgressBar> bar;

  private ProgressDisplay(Optional<ProgressBar> bar) {
    this.bar = bar;
  }

  /**
   * Begins a progress bar, which shows nothing without a terminal.
   *
   * @param unit the unit of the display, for example {@code " rows"}; one unit stands for {@code
   *     unitSize} of what is counted
   */
  public static ProgressDisplay of(String task, String unit, long unitSize) {
    if (!isShown()) {
      return new ProgressDisplay(Optional.empty());
    }
    return new ProgressDisplay(Optional.of(builder(task, unit, unitSize).build()));
  }

  static ProgressBarBuilder builder(String task, String unit, long unitSize) {
    return new ProgressBarBuilder()
        .setTaskName(task)
        .setInitialMax(-1)
        .setRenderer(new ProgressRenderer(unit, unitSize))
        .setUpdateIntervalMillis(200);
  }

  /** Whether standard error is a terminal, which can show the bar. */
  public static boolean isShown() {
    return Boolean.getBoolean("lodestone.terminal");
  }

  public void at(long done) {
    bar.ifPresent(shown -> shown.stepTo(done));
  }

  /** Shows the progress towards a known total. */
  public void at(long done, long total) {
    bar.ifPresent(shown -> shown.maxHint(total).stepTo(done));
  }

  @Override
  public void close() {
    bar.ifPresent(ProgressBar::close);
  }
}
