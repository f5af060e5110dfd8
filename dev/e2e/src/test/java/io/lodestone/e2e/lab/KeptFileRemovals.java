package io.lodestone.e2e.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.files.EnabledUnitsNote;
import io.lodestone.repository.files.FileSet;
import io.lodestone.repository.files.FileSetNotes;
import io.lodestone.repository.files.FileSets;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.repository.files.UsedFilesNote;
import io.lodestone.repository.keys.Keyset;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.RecordedMembers;
import io.lodestone.restore.drill.RecoveryReadiness;
import io.lodestone.restore.machine.platform.InstallationRecord;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.files.ScratchDirectory;
import io.lodestone.sandbox.ProgramRunner;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Removes one file at a time from what is kept of a running machine, and requires that the recovery
 * is then no longer called ready. It works on a copy of the backup, in this JVM, with the class
 * that {@code status} asks. That the whole set suffices is shown by the recovery of a bare machine.
 */
@NullMarked
public final class KeptFileRemovals {
  /** The paths that may be missing from a ready set, each with the reason. */
  private static final Map<String, String> NOT_NEEDED =
      Map.of(
          InstallationRecord.FOLDER,
          "ready only if the scratch recovery finds the member in its unit or manifest alone",
          FileSetNotes.PATH,
          "links then come back as plain files with the same content",
          EnabledUnitsNote.PATH,
          "a recovery starts the member anyway; other units only stay disabled",
          UsedFilesNote.PATH,
          "it describes the set, and is no file of the machine",
          UsedFilesNote.AGENT_PATH,
          "it describes the set, and is no file of the machine");

  private static final String COPY =
      """
      set -e
      copy=$(mktemp -d /var/tmp/copy.XXXXXX); trap 'rm -r $copy' EXIT
      set -a; . /etc/lodestone/agent.env; set +a
      lodestone backup copy --to $copy/backup >$copy/log 2>&1 || { cat $copy/log; exit 1; }
      cp /etc/lodestone/default.keyset.json $copy/keyset.json
      tar -C $copy -cz backup keyset.json | base64""";

  /** Runs a line of the shell as root, and returns what it has printed. */
  public interface Shell {
    String query(String line) throws Exception;
  }

  private KeptFileRemovals() {}

  /**
   * Checks the files of a machine on which {@code init --service} has run. Changes nothing there.
   */
  public static void verify(Shell machine) throws Exception {
    try (ScratchDirectory scratch = ScratchDirectory.create("removals")) {
      Path folder = scratch.path();
      Path archive =
          Files.write(
              folder.resolve("copy.tgz"), Base64.getMimeDecoder().decode(machine.query(COPY)));
      ProgramRunner.run(List.of("tar", "-C", folder.toString(), "-xzf", archive.toString()));
      Keyset keyset = Keyset.parse(Files.readString(folder.resolve("keyset.json")), "the copy");
      try (ObjectStore backup = ObjectStores.open(folder.resolve("backup").toString());
          ObjectStore changed = ObjectStores.open(folder.resolve("changed").toString())) {
        verify(
            machine.query("uname -n").strip(),
            Repository.open(backup, keyset),
            new FileSets(changed, keyset));
      }
    }
  }

  private static void verify(String host, Repository repository, FileSets changed)
      throws Exception {
    RecordedMembers members = membersIn(repository);
    RecoveryReadiness whole = RecoveryReadiness.of(repository.fileSets(), members, Instant.now());
    assertThat(stateOf(whole)).as("%s", whole.gaps()).isEqualTo(RecoveryReadiness.State.READY);
    List<String> own =
        members.namedVoters().stream()
            .filter(voter -> whole.hostsOf(voter).contains(host))
            .map(MemberSpec::name)
            .toList();
    RecordedMembers ofHost =
        new RecordedMembers(
            members.members().stream().filter(member -> own.contains(member.name())).toList(),
            true);
    List<KeptFile> kept = repository.fileSets().at(host, Instant.MAX).orElseThrow().files();
    RecoveryReadiness.State complete = stateOf(host, kept, ofHost, changed);
    assertThat(complete).isNotEqualTo(RecoveryReadiness.State.INCOMPLETE);

    List<KeptFile> files = kept.stream().filter(file -> file.contentBase64().isPresent()).toList();
    List<String> unnoticed = new ArrayList<>();
    for (KeptFile file : files) {
      List<KeptFile> rest = kept.stream().filter(other -> !other.equals(file)).toList();
      if (stateOf(host, rest, ofHost, changed) == complete) {
        unnoticed.add(file.path());
      }
    }
    assertThat(unnoticed)
        .as("the files of %s whose loss goes unnoticed; allowed are %s", host, NOT_NEEDED)
        .hasSizeLessThan(files.size())
        .allMatch(path -> NOT_NEEDED.keySet().stream().anyMatch(path::startsWith));
  }

  private static RecordedMembers membersIn(Repository repository) throws Exception {
    List<Lineage> lineages = repository.lineages();
    RepositorySource source =
        new RepositorySource(
            repository, repository.newest(lineages.get(0).clusterId()).orElseThrow());
    try (RevisionStream base = source.openAtBase(StreamItem.Reason.INITIAL)) {
      return RecordedMembers.read(base, RecordedMembers.lastReported(source));
    }
  }

  private static RecoveryReadiness.State stateOf(
      String host, List<KeptFile> files, RecordedMembers members, FileSets sets) throws Exception {
    sets.add(host, new FileSet(Instant.EPOCH, files));
    return stateOf(RecoveryReadiness.of(sets, members, Instant.now()));
  }

  /** The lab has no registry, and its image is not one of the files that are judged here. */
  private static RecoveryReadiness.State stateOf(RecoveryReadiness readiness) {
    return readiness.gaps().size() == 1 && readiness.gaps().get(0).text().startsWith("no registry")
        ? RecoveryReadiness.State.READY
        : readiness.state();
  }
}
