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
      case REPLACE_RUNNING -> "add --replace-running";
      case RESTORE_DELETED ->
          "use 'lodestone restore objects ns/NAME --all --at POINT' for a namespace, or 'lodestone restore keys'";
      case REJOIN -> "run 'lodestone recover --rejoin' on the machine of a lost or damaged member";
      case NAME_HEALTHY_MEMBER -> "name a running member with --via";
      case REMOVE_MEMBER -> "'lodestone ctl member remove ID' removes a member";
      case RECOVER_CLUSTER -> "without --rejoin, 'lodestone recover' restores the whole cluster";
      case MAP_HOSTS -> "add --map OLD=NEW";
      case COPY_PROGRAM -> "--copy-program installs it there";
      case UNDO -> "undo with --undo";
      case NAME_HOSTS -> "list the machines with --hosts";
      case NAME_REMOTE_COMMAND ->
          "set the remote program with --remote-command, for example 'sudo"
              + " /opt/lodestone/lodestone'";
      case SALVAGE -> "'lodestone restore salvage' saves what is left";
    };
  }
}
