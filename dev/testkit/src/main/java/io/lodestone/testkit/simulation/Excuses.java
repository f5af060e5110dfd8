package io.lodestone.testkit.simulation;

import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Counts the seeds in which an invariant did not hold and was excused by a stated limit. An excuse
 * that applies to most seeds leaves its invariant untested. Thread-safe.
 */
public final class Excuses {
  private final Map<String, Integer> seedsByExcuse = new TreeMap<>();
  private int seeds;

  /** Records a finished seed with the excuses that it used, each as "invariant: reason". */
  public synchronized void addSeed(Set<String> used) {
    seeds++;
    used.forEach(excuse -> seedsByExcuse.merge(excuse, 1, Integer::sum));
  }

  /** Returns a heading and one line for each excuse. */
  public synchronized String report() {
    StringBuilder report = new StringBuilder("excuses in " + seeds + " seeds:");
    seedsByExcuse.forEach(
        (excuse, count) ->
            report.append(
                String.format(
                    Locale.ROOT, "%n%7d %5.1f %%  %s", count, 100.0 * count / seeds, excuse)));
    return report.toString();
  }
}
