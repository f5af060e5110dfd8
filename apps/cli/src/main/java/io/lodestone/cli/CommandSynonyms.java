package io.lodestone.cli;

import static java.util.Map.entry;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Leads from the commands of etcdctl, restic and the like to those that do the same here. */
@NullMarked
final class CommandSynonyms {
  /** What is meant, and the words that people try for it. */
  private static final Map<String, List<String>> MEANT =
      Map.ofEntries(
          entry("inspect", List.of("doctor", "check", "health", "diagnose")),
          entry("init", List.of("setup", "configure", "config", "backup init", "backup schedule")),
          entry("status", List.of("info", "backup status")),
          entry("backup snapshot", List.of("snapshot", "save", "backup save", "backup create")),
          entry("backup list", List.of("list", "snapshots", "backup ls")),
          entry("backup expire", List.of("prune", "forget", "backup prune", "backup forget")),
          entry("backup verify", List.of("verify", "backup check")),
          entry("restore", List.of("backup restore", "undelete", "undo")),
          entry("restore drill", List.of("drill", "backup test", "backup drill")),
          entry("restore salvage", List.of("salvage", "repair")),
          entry("reclaim", List.of("defrag", "compact", "alarm")),
          entry("ctl", List.of("get", "put", "del", "watch", "member", "endpoint", "etcdctl")),
          entry("migrate run", List.of("move", "migrate start")),
          entry("migrate copy", List.of("make-mirror", "mirror")),
          entry("console", List.of("ui", "web", "dashboard")));

  private CommandSynonyms() {}

  /** The command that somebody means who types {@code words} after the program's name. */
  static Optional<String> of(String words) {
    return MEANT.entrySet().stream()
        .filter(command -> command.getValue().contains(words))
        .map(Map.Entry::getKey)
        .findFirst();
  }
}
