package io.lodestone.bench;

import com.google.common.base.Splitter;
import com.google.common.collect.Table;
import com.google.common.collect.Tables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Prints the figures of {@link BreadthBench}, and what it has not timed. */
@NullMarked
final class BreadthReport {
  private static final String COLUMNS =
      "CPU s | wall s | memory MiB | bucket requests | bucket MiB | etcd calls | etcd MiB |";

  /** Tests keep the first page equal to the command tree. */
  private static final Path COMMANDS = Path.of("docs/reference/commands.md");

  private static final Path PAGES = Path.of("docs/reference/console-api.md");

  /** By label and size. */
  private final Table<String, String, Meter.Cost> costs =
      Tables.newCustomTable(new LinkedHashMap<>(), LinkedHashMap::new);

  private final Set<String> invocations = new HashSet<>();
  private final List<String> failures = new ArrayList<>();

  BreadthReport() {
    System.out.println("| what | keys | " + COLUMNS);
  }

  /**
   * @param invocation the program's arguments, or the route of a page
   */
  void add(String label, String size, String invocation, Meter.Cost cost) {
    costs.put(label, size, cost);
    invocations.add(invocation);
    System.out.println("| " + label + " | " + size + " | " + cells(List.of(cost)));
  }

  void failed(String what) {
    failures.add(what);
    System.out.println("# failed: " + what);
  }

  boolean hasFailures() {
    return !failures.isEmpty();
  }

  void print() throws IOException {
    String sizes = String.join(" / ", costs.columnKeySet());
    System.out.printf("%n| with %s keys | %s growth of CPU s |%n", sizes, COLUMNS);
    System.out.println("|---".repeat(9) + "|");
    costs.rowMap().forEach((label, bySize) -> printRow(label, List.copyOf(bySize.values())));
    System.out.println("\nCommands that were not timed: " + untimed(names(COMMANDS, "[a-z]")));
    System.out.println("Pages that were not timed: " + untimed(names(PAGES, "[/…]")));
    System.out.println("Java entries that are never timed: Recovery");
    failures.forEach(failure -> System.out.println("Failed: " + failure));
  }

  private static void printRow(String label, List<Meter.Cost> bySize) {
    double growth = bySize.get(bySize.size() - 1).cpuSeconds() / bySize.get(0).cpuSeconds();
    System.out.printf(Locale.ROOT, "| %s | %s %.1f |%n", label, cells(bySize), growth);
  }

  private static String cells(List<Meter.Cost> costs) {
    return String.join(
        " ",
        cell(costs, "%.2f", Meter.Cost::cpuSeconds),
        cell(costs, "%.2f", Meter.Cost::wallSeconds),
        cell(costs, "%.0f", cost -> cost.peakBytes() / (1 << 20)),
        cell(costs, "%.0f", Meter.Cost::bucketRequests),
        cell(costs, "%.1f", cost -> cost.bucketBytes() / (1 << 20)),
        cell(costs, "%.0f", Meter.Cost::etcdCalls),
        cell(costs, "%.1f", cost -> cost.etcdBytes() / (1 << 20)));
  }

  private static String cell(
      List<Meter.Cost> costs, String format, ToDoubleFunction<Meter.Cost> figure) {
    return costs.stream()
        .map(cost -> String.format(Locale.ROOT, format, figure.applyAsDouble(cost)))
        .collect(Collectors.joining(" / ", "", " |"));
  }

  /** Reads the names in the first column of a page's tables, up to its section on POST. */
  private static List<String> names(Path page, String firstCharacter) throws IOException {
    String tables = Splitter.on("\n## POST").splitToList(Files.readString(page)).get(0);
    return Pattern.compile("(?m)^\\| `(" + firstCharacter + "[^`]*)` \\|")
        .matcher(tables)
        .results()
        .map(name -> name.group(1))
        .toList();
  }

  /** An invocation counts for the longest name that it begins with. */
  private String untimed(List<String> names) {
    Set<String> left = new LinkedHashSet<>(names);
    for (String invocation : invocations) {
      names.stream()
          .filter(name -> (invocation + " ").startsWith(name + " "))
          .max(Comparator.comparingInt(String::length))
          .ifPresent(left::remove);
    }
    return String.join(", ", left);
  }
}
