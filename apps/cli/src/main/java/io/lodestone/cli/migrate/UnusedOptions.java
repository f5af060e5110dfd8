package io.lodestone.cli.migrate;

import io.lodestone.migrate.FenceKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Finds the options of a migration that have no effect. They only warn, since earlier releases
 * accepted them.
 */
final class UnusedOptions {
  private final Map<String, Object> settings;
  private final List<String> found = new ArrayList<>();

  private UnusedOptions(Map<String, Object> settings) {
    this.settings = settings;
  }

  /** One sentence for each such option among those that were given. */
  static List<String> of(Map<String, Object> given, FenceKind fence) {
    return new UnusedOptions(given).find(fence);
  }

  private List<String> find(FenceKind fence) {
    boolean members = has("--by-members");
    note(fence != FenceKind.HOOK, "without --fence hook", "--fence-command", "--unfence-command");
    note(members, "with --by-members", "--fence", "--hash", "--poll-interval", "--stop-command");
    note(has("--by-log"), "with --by-log", "--stop-command");
    note(has("--to-running"), "with --to-running", "--start-command", "--stop-command");
    note(
        !has("--to-running"), "without --to-running; users are always copied then", "--copy-users");
    note(!has("--to-data-dir"), "without --to-data-dir", "--to-initial-cluster-token");
    note(
        !has("--to-data-dir") && !members,
        "without --to-data-dir or --by-members",
        "--to-initial-cluster");
    note(
        !has("--by-log") && !members,
        "without --by-log or --by-members",
        "--to-peer-cacert",
        "--to-peer-cert",
        "--to-peer-key");
    note(
        !has("--hosts") && !has("--source-hosts"),
        "without --hosts or --source-hosts",
        "--installation",
        "--ssh",
        "--remote-command");
    return found;
  }

  private void note(boolean unused, String why, String... options) {
    Stream.of(options)
        .filter(option -> unused && has(option))
        .forEach(option -> found.add(option + " has no effect " + why));
  }

  private boolean has(String name) {
    return !settings.getOrDefault(name.substring("--".length()), false).equals(false);
  }
}
