package io.lodestone.backup.status;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.Quantities;
import io.lodestone.repository.MemberList;
import io.lodestone.repository.files.FileSet;
import io.lodestone.repository.files.FileSets;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.repository.remedy.RepositoryRemedy;
import io.lodestone.restore.machine.FileReferences;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** Reports the files that a replaced machine would need, and that the backup lacks. */
@NullMarked
final class KeptFileWarnings {
  private static final Duration LONGEST_UNCHECKED = Duration.ofDays(2);

  private KeptFileWarnings() {}

  /**
   * Returns the warnings for all machines.
   *
   * @param newestPoint the files' age counts up to it, since a stopped backup has its own alarm
   */
  static List<BackupStatus.Remark> of(
      FileSets sets, List<MemberList.Entry> voters, Instant newestPoint) throws IOException {
    Instant oldestAllowed = newestPoint.minus(LONGEST_UNCHECKED);
    List<KeptHost> hosts = new ArrayList<>();
    List<BackupStatus.Remark> warnings = new ArrayList<>();
    Map<String, Instant> stale = new TreeMap<>();
    for (String host : sets.hosts()) {
      try {
        FileSet newest = sets.at(host, Instant.MAX).orElseThrow();
        List<KeptFile> files = newest.files();
        hosts.add(new KeptHost(host, files));
        List<String> missing = FileReferences.notKept(files);
        if (!missing.isEmpty()) {
          warnings.add(
              new BackupStatus.Remark(
                  "the settings of "
                      + host
                      + " name files that are not kept: "
                      + String.join(", ", missing),
                  "check that they exist there, and add them to keep-files",
                  List.of()));
        }
        if (newest.at().isBefore(oldestAllowed)) {
          sets.lastCheck(host).filter(oldestAllowed::isAfter).ifPresent(at -> stale.put(host, at));
        }
      } catch (LodestoneException e) {
        hosts.add(new KeptHost(host, List.of()));
        warnings.add(
            new BackupStatus.Remark(
                "the kept files of " + host + " cannot be read: " + e.getMessage(),
                e.hint(),
                e.remedies()));
      }
    }
    votersWithoutFiles(voters, hosts).ifPresent(warnings::add);
    voters.forEach(voter -> staleFiles(voter, hosts, stale).ifPresent(warnings::add));
    return warnings;
  }

  /** A replaced machine's files still match its member, so one current machine is enough. */
  private static Optional<BackupStatus.Remark> staleFiles(
      MemberList.Entry voter, List<KeptHost> hosts, Map<String, Instant> stale) {
    List<String> own = hosts.stream().filter(host -> host.runs(voter)).map(KeptHost::name).toList();
    if (!stale.keySet().containsAll(own)) {
      return Optional.empty();
    }
    return stale.entrySet().stream()
        .filter(check -> own.contains(check.getKey()))
        .max(Map.Entry.comparingByValue())
        .map(
            check ->
                new BackupStatus.Remark(
                    "the certificates and settings of member "
                        + voter.name()
                        + " have not been backed up since "
                        + Quantities.time(check.getValue()),
                    "check that the agent on "
                        + check.getKey()
                        + " runs with keep-files, and read its log",
                    List.of()));
  }

  /** If no voter's files are kept, the agents are not meant to run on the members' machines. */
  private static Optional<BackupStatus.Remark> votersWithoutFiles(
      List<MemberList.Entry> voters, List<KeptHost> hosts) {
    List<String> names =
        voters.stream()
            .filter(voter -> hosts.stream().noneMatch(host -> host.runs(voter)))
            .map(MemberList.Entry::name)
            .sorted()
            .toList();
    if (names.isEmpty() || names.size() == voters.size()) {
      return Optional.empty();
    }
    return Optional.of(
        new BackupStatus.Remark(
            "no agent keeps the certificates and settings of "
                + (names.size() == 1 ? "member " : "members ")
                + String.join(", ", names),
            "run one on each member's machine",
            List.of(RepositoryRemedy.ADD_AGENT)));
  }
}
