package io.lodestone.cli.hint;

import io.lodestone.replica.remedy.ReplicaRemedy;
import org.jspecify.annotations.NullMarked;

/** The flags and commands for the remedies of a replica; see {@link Hints}. */
@NullMarked
final class ReplicaRemedies {
  private ReplicaRemedies() {}

  static String text(ReplicaRemedy remedy) {
    return switch (remedy) {
      case DATA_DIR -> "--data-dir sets the directory";
      case SOURCE -> "--endpoints sets the source";
      case WATCH_MODE -> "--mode watch follows with a watch";
      case RAFT_MODE -> "--mode raft follows as a learner";
      case STANDBY -> "--from-repository with --follow starts a standby";
      case LEAVE -> "'lodestone replica leave' removes it";
      case FORCE_PROMOTION -> "--force does that";
      case REPOSITORY -> "--from-repository sets the repository";
    };
  }
}
