package io.lodestone.cli.process;

import io.lodestone.api.KeyText;
import io.lodestone.api.RedactedAddresses;
import io.lodestone.api.Shortfall;
import io.lodestone.cli.hint.Hints;
import io.lodestone.cli.output.Report;
import java.io.PrintWriter;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** How a command that has run to its end turned out. Only one without a shortfall exits with 0. */
@NullMarked
public record Outcome(List<Shortfall> shortfalls) {
  public static final Outcome COMPLETE = new Outcome(List.of());

  public Outcome {
    shortfalls = List.copyOf(shortfalls);
  }

  /** Adds the list {@code shortfalls} for programs. People get them from {@link #finish}. */
  public Report addTo(Report report) {
    for (Shortfall shortfall : shortfalls) {
      report.row(
          "shortfalls",
          "description",
          RedactedAddresses.text(shortfall.description()),
          "hint",
          Hints.of(shortfall.hint(), shortfall.remedies()));
    }
    return report.list("shortfalls").omitFromText("shortfalls");
  }

  /** Prints each shortfall with its hint, and returns the exit code. Print nothing afterwards. */
  public int finish(PrintWriter err) {
    for (Shortfall shortfall : shortfalls) {
      err.println("error: " + KeyText.visible(RedactedAddresses.text(shortfall.description())));
      err.println("hint:  " + Hints.of(shortfall.hint(), shortfall.remedies()));
    }
    err.flush();
    return shortfalls.isEmpty() ? ExitCodes.DONE : ExitCodes.DAMAGE;
  }
}
