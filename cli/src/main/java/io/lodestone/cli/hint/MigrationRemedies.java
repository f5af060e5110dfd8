package io.lodestone.cli.hint;

import io.lodestone.migrate.remedy.MigrationRemedy;
import org.jspecify.annotations.NullMarked;

/** The flags and commands for the remedies of a migration or a copy; see {@link Hints}. */
@NullMarked
final class MigrationRemedies {
  private MigrationRemedies() {}

  static String text(MigrationRemedy remedy) {
    return switch (remedy) {
      case RUN -> "'lodestone migrate run' starts or resumes it";
      case STATUS -> "'lodestone migrate status' shows its state";
      case CUTOVER -> "'lodestone migrate cutover' requests the cutover";
      case ABORT -> "'lodestone migrate abort' aborts it";
      case ROLLBACK -> "'lodestone migrate rollback' reverts the cutover";
      case MERGE -> "'lodestone migrate rollback --merge' rolls back key by key";
      case FORCE_FINISH -> "'lodestone migrate finish --force' ends it anyway";
      case VERIFY -> "'lodestone migrate verify' compares both sides";
      case COPY -> "'lodestone migrate copy' copies keys";
      case DIRECTORY -> "--dir sets the migration directory";
      case FENCE_COMMAND -> "use --fence hook with --fence-command";
      case ALARM_FENCE -> "use --fence alarm";
      case WRITE_DATA -> "use --to-data-dir or --to-store-dir";
      case LATE_SEED -> "use --late-seed";
      case BY_LOG -> "--by-log ships the log";
      case BY_MEMBERS -> "--by-members replaces the members";
      case PEER_CERTIFICATE ->
          "pass the files with --to-peer-cacert, --to-peer-cert and --to-peer-key";
      case START_COMMAND -> "set it with --start-command";
      case STOP_COMMAND -> "set the stop command with --stop-command";
      case CLUSTER_TOKEN -> "set it with --to-initial-cluster-token";
      case LARGER_HEAP -> "LODESTONE_JAVA_OPTS=-Xmx2g enlarges the heap";
      case CHECKPOINT_KEY -> "set the key with --checkpoint-key";
      case MAX_TXN_OPS -> "set it with --max-txn-ops";
      case DESTINATION_PREFIX -> "--to-prefix sets the destination's prefix";
      case V2_AGAIN -> "--again replaces the keys";
    };
  }
}
