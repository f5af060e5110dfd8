package io.lodestone.cli.hint;

import io.lodestone.restore.remedy.RecoveryRemedy;
import org.jspecify.annotations.NullMarked;

/** The flags for the remedies of a recovery. {@link Hints} adds them to a hint. */
@NullMarked
final class RecoveryRemedies {
  private RecoveryRemedies() {}

  static String text(RecoveryRemedy remedy) {
    return switch (remedy) {
      case RESTORE_BY_HAND -> "anywhere else, use 'lodestone restore'";
      case NAME_INSTALLATION -> "name it with --installation";
      case NAME_MEMBERS -> "name the members with --initial-cluster";
      case REPLACE_RUNNING ->
          "use 'lodestone restore keys' or 'restore objects' for keys, and --replace-running for the whole cluster";
      case UNDO -> "undo with --undo";
      case NAME_HOSTS -> "name the machines with --hosts";
      case NAME_REMOTE_COMMAND ->
          "name the program there with --remote-command, as in 'sudo /opt/lodestone/lodestone'";
      case SALVAGE -> "'lodestone restore salvage' saves what is left";
    };
  }
}
