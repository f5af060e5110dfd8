package io.lodestone.bench;

import java.util.List;
import java.util.Locale;

/**
 * One thing measured on both sides, several rounds of each in turns.
 *
 * @param goal the least ratio peer/ours that meets the goal; 0 if there is none
 */
record PeerComparison(
    String what,
    String peer,
    List<MeasuredProcess> ours,
    List<MeasuredProcess> theirs,
    double goal) {

  /** Median time of the peer by median time of ours: above 1, ours is faster. */
  double ratio() {
    return median(theirs) / median(ours);
  }

  boolean holds() {
    return ratio() >= goal;
  }

  private static double median(List<MeasuredProcess> runs) {
    return runs.stream()
        .mapToDouble(MeasuredProcess::seconds)
        .sorted()
        .skip(runs.size() / 2)
        .findFirst()
        .orElseThrow();
  }

  static String spread(List<MeasuredProcess> runs) {
    double least = runs.stream().mapToDouble(MeasuredProcess::seconds).min().orElseThrow();
    double most = runs.stream().mapToDouble(MeasuredProcess::seconds).max().orElseThrow();
    return String.format(Locale.ROOT, "%.2f s (%.2f to %.2f)", median(runs), least, most);
  }

  /** One row of a Markdown table. */
  String row() {
    long peak = ours.stream().mapToLong(MeasuredProcess::peakBytes).max().orElse(0);
    return String.format(
        Locale.ROOT,
        "| %s | %s | %s: %s | %.2f | %.0f MiB | %s |",
        what,
        spread(ours),
        peer,
        spread(theirs),
        ratio(),
        peak / 1048576.0,
        verdict());
  }

  String verdict() {
    if (goal == 0) {
      return "";
    }
    return holds() ? "yes" : "**no**";
  }
}
