package io.lodestone.backup.status;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.Quantities;
import io.lodestone.repository.notes.LineageNotes;
import io.lodestone.repository.notes.MemberHealth;
import io.lodestone.repository.notes.MemberList;
import io.lodestone.repository.notes.V2Note;
import io.lodestone.restore.remedy.RecoveryRemedy;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Reports the voters that the agent last saw down or corrupt, and their v2 keys. Immutable.
 *
 * @param voters the last recorded ones that have started
 */
@NullMarked
record MemberWarnings(List<MemberList.Entry> voters, List<BackupStatus.Remark> warnings) {
  static MemberWarnings read(LineageNotes notes) throws IOException {
    try {
      List<MemberList.Entry> voters = votersIn(notes);
      List<BackupStatus.Remark> warnings =
          new ArrayList<>(describe(voters, MemberHealth.read(notes)));
      if (V2Note.read(notes).hasKeys()) {
        warnings.add(new BackupStatus.Remark(V2Note.NOT_BACKED_UP, V2Note.HINT, List.of()));
      }
      return new MemberWarnings(voters, warnings);
    } catch (LodestoneException e) {
      String text = "the notes on the members cannot be read: " + e.getMessage();
      return new MemberWarnings(
          List.of(), List.of(new BackupStatus.Remark(text, e.hint(), e.remedies())));
    }
  }

  private static List<MemberList.Entry> votersIn(LineageNotes notes) throws IOException {
    return notes.newest(MemberList.SERIES, MemberList.class, 1).stream()
        .flatMap(list -> list.members().stream())
        .filter(member -> !member.learner() && !member.name().isEmpty())
        .toList();
  }

  private static List<BackupStatus.Remark> describe(
      List<MemberList.Entry> voters, MemberHealth health) {
    List<BackupStatus.Remark> warnings = new ArrayList<>();
    for (MemberHealth.Entry entry : health.troubled()) {
      voters.stream()
          .filter(voter -> voter.id().equals(entry.id()))
          .forEach(voter -> warnings.add(describe(voter.name(), entry)));
    }
    return warnings;
  }

  private static BackupStatus.Remark describe(String name, MemberHealth.Entry entry) {
    String since = " since " + Quantities.time(entry.since());
    return switch (entry.trouble()) {
      case DOWN ->
          new BackupStatus.Remark(
              "member " + name + " has not answered the agent" + since,
              "start it; if its data are lost or corrupt, replace them on its machine",
              List.of(RecoveryRemedy.REJOIN));
      case CORRUPT ->
          new BackupStatus.Remark(
              "member " + name + " has had a CORRUPT alarm" + since,
              "unless a migration has raised it, replace that member's data on its machine",
              List.of(RecoveryRemedy.REJOIN));
    };
  }
}
