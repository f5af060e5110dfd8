package io.lodestone.cli.hint;

import io.lodestone.api.ShellWords;
import io.lodestone.repository.remedy.IntactRevisionRemedy;
import io.lodestone.repository.remedy.LineageRemedy;
import io.lodestone.repository.remedy.RepositoryRemedy;
import org.jspecify.annotations.NullMarked;

/** The flags and commands for the remedies of a repository. {@link Hints} adds them to a hint. */
@NullMarked
final class RepositoryRemedies {
  private RepositoryRemedies() {}

  static String text(RepositoryRemedy remedy) {
    return switch (remedy) {
      case START_BACKUP -> "'lodestone backup run' starts one";
      case TAKE_BASE -> "'lodestone backup snapshot' takes a base";
      case RUN_DRILL -> "run 'lodestone restore drill'";
      case DESCRIBE -> "'lodestone backup describe' shows what can be restored";
      case VERIFY -> "'lodestone backup verify' lists all damage";
      case LIST_LINEAGES -> "'lodestone backup list' shows the lineages";
      case NAME_LINEAGE -> "choose with --lineage";
      case COMPARE_REVISIONS ->
          "'lodestone backup history' and 'backup diff' show what changed between two points";
      case ACCEPT -> "'lodestone backup accept' accepts it";
      case CONFIRM_SAME_CLUSTER ->
          "if it is the same cluster, run 'lodestone backup snapshot --same-cluster' once";
      case INSPECT -> "run 'lodestone inspect'";
      case NAME_KEYSET -> "pass it with --keyset or LODESTONE_KEYSET";
      case NAME_KEYSET_FILE -> "for example --keyset /path";
      case MAKE_KEYSET -> "'lodestone backup keygen' creates one";
      case ROTATE_KEYSET -> "'lodestone backup keygen --rotate' adds one";
    };
  }

  static String text(LineageRemedy remedy) {
    String lineage = " --lineage " + remedy.lineage();
    return switch (remedy.action()) {
      case RESTORE -> "'lodestone restore" + lineage + "' restores it";
      case UNMARK -> "run 'lodestone backup unmark" + lineage + "' for each";
      case DROP -> "'lodestone backup drop" + lineage + "' deletes it";
    };
  }

  static String text(IntactRevisionRemedy remedy) {
    return "run: lodestone restore --repository "
        + ShellWords.quote(remedy.location())
        + " --lineage "
        + remedy.lineage()
        + " --to-revision "
        + remedy.revision()
        + " ...";
  }
}
