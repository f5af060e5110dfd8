package io.lodestone.cli.hint;

import io.lodestone.replica.remedy.ReplicaRemedy;
import org.jspecify.annotations.NullMarked;

/** The flags and commands for the remedies of a replica; see {@link Hints}. */
@NullMarked
final class ReplicaRemedies {
  private ReplicaRemedies() {}

  static String text(ReplicaRemedy remedy) {
    return switch (remedy) {
      case DATA_DIR -> "--data-dir";
      case SOURCE -> "--endpoints";
      case WATCH_MODE -> "--mode watch";
      case RAFT_MODE -> "--mode raft";
      case STANDBY -> "--from-repository with --follow";
      case LEAVE -> "lodestone replica leave";
      case CLIENT_CERTIFICATES ->
          "https in --listen-client-urls, with --cert-file, --key-file and --trusted-ca-file";
      case FORCE_PROMOTION -> "--force";
      case REPOSITORY -> "--from-repository";
    };
  }
}
