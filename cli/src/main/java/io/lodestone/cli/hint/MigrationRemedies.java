package io.lodestone.cli.hint;

import io.lodestone.migrate.remedy.MigrationRemedy;
import org.jspecify.annotations.NullMarked;

/** The flags and commands for the remedies of a migration or a copy; see {@link Hints}. */
@NullMarked
final class MigrationRemedies {
  private MigrationRemedies() {}

  static String text(MigrationRemedy remedy) {
    return switch (remedy) {
      case RUN -> "'lodestone migrate run' begins or continues it";
      case STATUS -> "'lodestone migrate status' shows its state";
      case CUTOVER -> "'lodestone migrate cutover' asks for the cutover";
      case ABORT -> "'lodestone migrate abort' gives it up";
      case ROLLBACK -> "'lodestone migrate rollback' takes the cutover back";
      case MERGE -> "'lodestone migrate rollback --merge' goes back key by key";
      case VERIFY -> "'lodestone migrate verify' compares both sides";
      case COPY -> "'lodestone migrate copy' copies keys";
      case DIRECTORY -> "--dir names the migration's directory";
      case FENCE_COMMAND -> "use --fence hook with --fence-command";
      case ALARM_FENCE -> "use --fence alarm";
      case WRITE_DATA -> "use --to-data-dir or --to-store-dir";
      case LATE_SEED -> "use --late-seed";
      case BY_LOG -> "use --by-log";
      case BY_MEMBERS -> "use --by-members";
      case PEER_CERTIFICATE -> "--to-peer-cacert, --to-peer-cert and --to-peer-key name the files";
      case START_COMMAND -> "--start-command names it";
      case STOP_COMMAND -> "--stop-command names the stop command";
      case CLUSTER_TOKEN -> "--to-initial-cluster-token sets it";
      case LARGER_HEAP -> "LODESTONE_JAVA_OPTS=-Xmx2g enlarges the heap";
      case CHECKPOINT_KEY -> "--checkpoint-key names the key";
      case MAX_TXN_OPS -> "--max-txn-ops sets it";
      case DESTINATION_PREFIX -> "--to-prefix sets the destination's prefix";
      case V2_AGAIN -> "--again replaces the keys";
    };
  }
}
