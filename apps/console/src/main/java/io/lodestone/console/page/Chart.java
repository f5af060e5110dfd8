package io.lodestone.console.page;

import com.google.common.collect.Iterables;
import io.lodestone.console.monitor.MetricHistory;
import io.lodestone.console.monitor.MetricHistory.Metric;
import io.lodestone.console.monitor.MetricHistory.Sample;
import io.lodestone.console.text.Formats;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/**
 * One metric over time, and its drawing in a box of {@value #WIDTH} by {@value #HEIGHT}. Immutable.
 *
 * @param samples at most {@value #MOST_SAMPLES}; each is the highest of its interval, so that no
 *     spike is lost
 */
public record Chart(Metric metric, Instant from, Instant to, List<Sample> samples) {
  static final int WIDTH = 600;
  static final int HEIGHT = 100;
  private static final int MOST_SAMPLES = 120;
  private static final Duration SHORTEST = Duration.ofMinutes(1);

  /** Samples that are farther apart, and more than two intervals, are not connected. */
  private static final Duration LONGEST_LINE = Duration.ofSeconds(20);

  /** Begins with the first sample, if that is later than {@code earliest}. */
  static Chart of(Metric metric, MetricHistory history, Instant earliest, Instant now) {
    List<Sample> all = history.since(metric, earliest);
    Instant first =
        history.began().map(began -> Collections.max(List.of(began, earliest))).orElse(now);
    Instant from = Collections.min(List.of(first, now.minus(SHORTEST)));
    long interval = Duration.between(from, now).toSeconds() / MOST_SAMPLES + 1;
    Map<Long, Sample> highest = new TreeMap<>();
    for (Sample sample : all) {
      highest.merge(
          sample.at().getEpochSecond() / interval,
          sample,
          (one, other) -> one.value() > other.value() ? one : other);
    }
    return new Chart(metric, from, now, List.copyOf(highest.values()));
  }

  public String title() {
    return switch (metric) {
      case REQUESTS -> "Requests";
      case LATENCY -> "Latency (slowest member)";
      case SIZE -> "Database size";
      case REVISIONS -> "Revisions";
      case BACKUP_LAG -> "Backup lag";
    };
  }

  public String format(double value) {
    return switch (metric) {
      case REQUESTS, REVISIONS -> Formats.decimal(value) + "/s";
      case LATENCY -> Formats.decimal(value) + " ms";
      case SIZE -> Formats.bytes(value);
      case BACKUP_LAG -> Formats.seconds(value);
    };
  }

  /** The newest value; unknown if it is not recent. */
  public String latest() {
    return samples.isEmpty() || isGap(Iterables.getLast(samples).at(), to)
        ? Formats.UNKNOWN
        : format(Iterables.getLast(samples).value());
  }

  public double highest() {
    return samples.stream().mapToDouble(Sample::value).max().orElse(0);
  }

  /** The labels of the value axis, from its top to zero. */
  public List<String> valueAxis() {
    return List.of(format(top()), format(top() / 2), "0");
  }

  /** The labels of the time axis, in UTC: its start, its middle and its end. */
  public List<String> timeAxis() {
    Duration length = Duration.between(from, to);
    int digits = (length.toMinutes() < 10 ? "hh:mm:ss" : "hh:mm").length();
    return Stream.of(from, from.plus(length.dividedBy(2)), to)
        .map(time -> Formats.timeOfDay(time).substring(0, digits))
        .toList();
  }

  /**
   * A round value that no sample exceeds, and whose half is round too, in the unit it is shown in.
   */
  private double top() {
    double highest = Math.max(highest(), 1);
    if (metric == Metric.SIZE) {
      return Math.pow(2, Math.ceil(Math.log(highest) / Math.log(2)));
    }
    double unit = metric == Metric.BACKUP_LAG ? Formats.unitOfSeconds(highest) : 1;
    double decade = unit * Math.pow(10, Math.floor(Math.log10(highest / unit)));
    return DoubleStream.of(1, 2, 4, 6, 8)
        .map(step -> step * decade)
        .filter(round -> round >= highest)
        .findFirst()
        .orElse(10 * decade);
  }

  public String length() {
    return Formats.seconds((double) Duration.between(from, to).toSeconds());
  }

  /** The SVG path of the line, which breaks where samples are missing. A lone one is a dash. */
  public String line() {
    return runs().stream()
        .map(run -> "M" + points(run) + (run.size() == 1 ? "m-3,0h6" : ""))
        .collect(Collectors.joining());
  }

  /** The SVG path of the area below the line. */
  public String area() {
    return runs().stream()
        .map(run -> "M" + x(run.get(0)) + "," + HEIGHT + " " + points(run) + "V" + HEIGHT + "Z")
        .collect(Collectors.joining());
  }

  /**
   * For the readout under the pointer: {@code x|value|time} of each sample, joined by semicolons.
   */
  public String readouts() {
    return samples.stream()
        .map(
            sample ->
                x(sample)
                    + "|"
                    + format(sample.value())
                    + "|"
                    + Formats.time(sample.at()).substring("yyyy-mm-dd ".length()))
        .collect(Collectors.joining(";"));
  }

  private List<List<Sample>> runs() {
    List<List<Sample>> runs = new ArrayList<>();
    for (int i = 0; i < samples.size(); i++) {
      if (i == 0 || isGap(samples.get(i - 1).at(), samples.get(i).at())) {
        runs.add(new ArrayList<>());
      }
      Iterables.getLast(runs).add(samples.get(i));
    }
    return runs;
  }

  private boolean isGap(Instant before, Instant after) {
    Duration twoIntervals = Duration.between(from, to).dividedBy(MOST_SAMPLES / 2);
    return Duration.between(before, after).compareTo(twoIntervals.plus(LONGEST_LINE)) > 0;
  }

  private String points(List<Sample> run) {
    double top = top();
    return run.stream()
        .map(
            sample ->
                String.format(
                    Locale.ROOT, "%d,%.1f", x(sample), HEIGHT * (1 - sample.value() / top)))
        .collect(Collectors.joining(" "));
  }

  private long x(Sample sample) {
    return Math.max(
        0,
        WIDTH
            * Duration.between(from, sample.at()).toMillis()
            / Duration.between(from, to).toMillis());
  }
}
