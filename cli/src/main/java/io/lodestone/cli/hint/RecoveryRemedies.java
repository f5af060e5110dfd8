package io.lodestone.cli.hint;

import io.lodestone.restore.remedy.RecoveryRemedy;
import org.jspecify.annotations.NullMarked;

/** The flags for the remedies of a recovery. {@link Hints} adds them to a hint. */
@NullMarked
final class RecoveryRemedies {
  private RecoveryRemedies() {}

  static String text(RecoveryRemedy remedy) {
    return switch (remedy) {
      case RESTORE_BY_HAND -> "for any other setup, use 'lodestone restore'";
      case NAME_INSTALLATION -> "select it with --installation";
      case NAME_MEMBERS -> "list the members with --initial-cluster";
      case REPLACE_RUNNING ->
          "use 'lodestone restore keys' or 'restore objects' for keys, and --replace-running for the whole cluster";
      case UNDO -> "undo with --undo";
      case NAME_HOSTS -> "list the machines with --hosts";
      case NAME_REMOTE_COMMAND ->
          "set the remote program with --remote-command, for example 'sudo"
              + " /opt/lodestone/lodestone'";
      case SALVAGE -> "'lodestone restore salvage' saves what is left";
    };
  }
}
