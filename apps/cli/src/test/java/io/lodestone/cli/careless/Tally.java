package io.lodestone.cli.careless;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Counts how often each command ran and succeeded, so that refusing everything does not pass. */
final class Tally {
  /** A command that ran this often must have succeeded once. */
  private static final int FAIR_CHANCES = 12;

  private final Map<String, Integer> runs = new TreeMap<>();
  private final Map<String, Integer> successes = new TreeMap<>();

  void count(String command, boolean succeeded) {
    runs.merge(command, 1, Integer::sum);
    successes.merge(command, succeeded ? 1 : 0, Integer::sum);
  }

  void assertEnoughSucceeded() {
    assertThat(sum(successes) * 3)
        .as("a third of the commands succeed: %s", this)
        .isGreaterThanOrEqualTo(sum(runs));
    assertThat(runs.keySet())
        .as("commands that never succeed: %s", this)
        .noneMatch(command -> runs.get(command) >= FAIR_CHANCES && successes.get(command) == 0);
  }

  private static int sum(Map<String, Integer> counts) {
    return counts.values().stream().mapToInt(Integer::intValue).sum();
  }

  @Override
  public String toString() {
    return runs.keySet().stream()
        .map(command -> command + " " + successes.get(command) + "/" + runs.get(command))
        .collect(Collectors.joining(", "));
  }
}
