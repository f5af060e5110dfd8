package io.lodestone.cli.hint;

import io.lodestone.restore.remedy.RecoveryRemedy;
import io.lodestone.restore.remedy.RemainingHostsRemedy;
import org.jspecify.annotations.NullMarked;

/** The flags for the remedies of a recovery. {@link Hints} adds them to a hint. */
@NullMarked
final class RecoveryRemedies {
  private RecoveryRemedies() {}

  static String text(RecoveryRemedy remedy) {
    return switch (remedy) {
      case RESTORE_BY_HAND ->
          "lodestone restore; for etcd in Kubernetes, pass --statefulset NAMESPACE/NAME";
      case NAME_INSTALLATION -> "--installation";
      case NAME_MEMBERS -> "--initial-cluster";
      case REPLACE_RUNNING -> "--replace-running";
      case RESTORE_DELETED ->
          "lodestone restore keys; for a namespace, lodestone restore objects ns/NAME --all --at POINT";
      case REJOIN -> "lodestone recover --rejoin";
      case REJOIN_POD ->
          "delete this member's PersistentVolumeClaim and its pod, or move 'member' off its volume and run this again; if it was removed, first run 'etcdctl member add'";
      case INSTALL_AGENT ->
          "sudo lodestone init REPOSITORY --keyset FILE --service, with your earlier --keep";
      case FROM_SURVIVOR -> "--from-survivor, on that machine or with --hosts";
      case DECLARE_COPY -> "for an exercise, pass --no-agent";
      case TAKE_OVER_BACKUP -> "if the original cannot be stopped, --accept backup-takeover";
      case CHECK_BACKUP -> "lodestone status";
      case COMPARE_MEMBERS -> "lodestone inspect";
      case INSTALL_REPAIR -> "sudo lodestone init --auto-repair";
      case NAME_HEALTHY_MEMBER -> "name a running member with --via";
      case REMOVE_MEMBER -> "lodestone ctl member remove ID";
      case RECOVER_CLUSTER -> "without --rejoin, 'lodestone recover' restores the whole cluster";
      case MAP_HOSTS -> "--map OLD=NEW";
      case COPY_PROGRAM -> "--copy-program";
      case REPLACE_FILES -> "--replace-files";
      case RECOVER_BY_HAND ->
          "lodestone recover; in Kubernetes, with --statefulset, or an EtcdRestore";
      case CANCEL_REJOIN -> "lodestone recover --undo";
      case UNDO -> "--undo reverts the recovery";
      case NAME_HOSTS -> "--hosts";
      case NAME_REMOTE_COMMAND -> "--remote-command 'sudo /opt/lodestone/lodestone'";
      case SALVAGE -> "'lodestone restore salvage' saves what is left";
    };
  }

  static String text(RemainingHostsRemedy remedy) {
    return "--hosts " + String.join(",", remedy.hosts());
  }
}
