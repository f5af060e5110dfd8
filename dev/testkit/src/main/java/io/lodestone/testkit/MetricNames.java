package io.lodestone.testkit;

import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the names of a program's metrics in its output, its documentation and its alert rules, so
 * that tests can check that all agree. Immutable.
 */
public final class MetricNames {
  private static final Pattern SHORT_NAME = Pattern.compile("`([a-z]+(_[a-z]+)*)`");

  private final String prefix;
  private final Pattern name;

  /** Finds names that begin with {@code prefix}, for example {@code lodestone_agent_}. */
  public MetricNames(String prefix) {
    this.prefix = prefix;
    this.name = Pattern.compile(prefix + "[a-z_]*[a-z]");
  }

  /** The names in a page of metrics, in alert rules or in a dashboard. */
  public Set<String> in(String text) {
    return sorted(name.matcher(text).results().map(MatchResult::group));
  }

  /**
   * The names in a table of a Markdown page. They are in its first column, without the prefix. The
   * heading of that column is {@code metric, beginning with} and the prefix.
   */
  public Set<String> inTable(String page) {
    int heading = page.indexOf("| metric, beginning with `" + prefix + "`");
    String table = page.substring(heading, page.indexOf("\n\n", heading));
    return sorted(
        table
            .lines()
            .map(row -> row.substring(0, row.indexOf('|', 1)))
            .flatMap(cell -> SHORT_NAME.matcher(cell).results())
            .map(match -> prefix + match.group(1)));
  }

  private static Set<String> sorted(Stream<String> names) {
    return names.collect(Collectors.toCollection(TreeSet::new));
  }
}
