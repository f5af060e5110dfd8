package io.lodestone.cli.hint;

import io.lodestone.migrate.remedy.MigrationRemedy;
import org.jspecify.annotations.NullMarked;

/** The flags and commands for the remedies of a migration or a copy; see {@link Hints}. */
@NullMarked
final class MigrationRemedies {
  private MigrationRemedies() {}

  static String text(MigrationRemedy remedy) {
    return switch (remedy) {
      case RUN -> "lodestone migrate run";
      case STATUS -> "lodestone migrate status";
      case CUTOVER -> "lodestone migrate cutover";
      case ABORT -> "lodestone migrate abort";
      case ROLLBACK -> "lodestone migrate rollback";
      case MERGE -> "lodestone migrate rollback --merge";
      case FINISH -> "lodestone migrate finish";
      case FORCE_FINISH -> "'lodestone migrate finish --force' takes that risk";
      case VERIFY -> "lodestone migrate verify";
      case COPY -> "lodestone migrate copy";
      case DIRECTORY -> "--dir";
      case FENCE_COMMAND -> "--fence hook with --fence-command";
      case ALARM_FENCE -> "--fence alarm";
      case WRITE_DATA -> "--to-data-dir or --to-store-dir";
      case LATE_SEED -> "--late-seed";
      case BY_LOG -> "--by-log";
      case BY_MEMBERS -> "--by-members";
      case PEER_CERTIFICATE -> "--to-peer-cacert, --to-peer-cert and --to-peer-key";
      case START_COMMAND -> "--start-command";
      case STOP_COMMAND -> "--stop-command";
      case REMOVE_LOST_MEMBER -> "lodestone ctl member remove ID";
      case CLUSTER_TOKEN -> "--to-initial-cluster-token";
      case LARGER_HEAP -> "LODESTONE_JAVA_OPTS=-Xmx2g";
      case CHECKPOINT_KEY -> "--checkpoint-key";
      case DELETE_EXTRA -> "--delete-extra";
      case MAX_TXN_OPS -> "--max-txn-ops";
      case DESTINATION_PREFIX -> "--to-prefix";
      case V2 -> "lodestone migrate v2";
      case V2_AGAIN -> "--again";
    };
  }
}
