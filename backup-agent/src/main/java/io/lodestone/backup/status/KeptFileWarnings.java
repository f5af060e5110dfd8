package io.lodestone.backup.status;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.MemberList;
import io.lodestone.repository.files.FileSets;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.repository.remedy.RepositoryRemedy;
import io.lodestone.restore.machine.FileReferences;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Reports the files that a replaced machine would need, and that the backup lacks. */
@NullMarked
final class KeptFileWarnings {
  private KeptFileWarnings() {}

  static List<BackupStatus.Remark> of(FileSets sets, List<MemberList.Entry> voters)
      throws IOException {
    List<KeptHost> hosts = new ArrayList<>();
    List<BackupStatus.Remark> warnings = new ArrayList<>();
    for (String host : sets.hosts()) {
      try {
        List<KeptFile> files = sets.at(host, Instant.MAX).orElseThrow().files();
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
    return warnings;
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
