package io.lodestone.migrate.lockstep;

import io.lodestone.api.Remedy;
import io.lodestone.migrate.remedy.MigrationRemedy;

/** The way in which revisions are replayed. It gives each cluster its name in messages. */
enum ReplayDirection {
  /** From a migration's source to its destination. */
  FORWARD(
      "source",
      "destination",
      "disarm the NOSPACE alarm, then resume",
      "seed the destination again"),
  /** From the destination back to the source. */
  ROLLBACK(
      "destination",
      "source",
      "keep clients away from it, and run etcdctl alarm disarm, which also lifts its"
          + " fence; then roll back again",
      "roll back with a merge");

  private final String origin;
  private final String target;
  private final String afterQuota;
  private final String lastResort;

  ReplayDirection(String origin, String target, String afterQuota, String lastResort) {
    this.origin = origin;
    this.target = target;
    this.afterQuota = afterQuota;
    this.lastResort = lastResort;
  }

  /** The cluster that has made the revisions, for example {@code the source}. */
  String origin() {
    return "the " + origin;
  }

  /** The cluster on which they are replayed. */
  String target() {
    return "the " + target;
  }

  /** What to do once the target's quota is raised. */
  String afterQuota() {
    return afterQuota;
  }

  /** What to do if the replay cannot continue. */
  String lastResort() {
    return lastResort;
  }

  /** The remedies that {@link #afterQuota} advises. */
  Remedy[] afterQuotaRemedies() {
    return this == ROLLBACK ? new Remedy[] {MigrationRemedy.ROLLBACK} : new Remedy[0];
  }

  /** The remedies that {@link #lastResort} advises. */
  Remedy[] lastResortRemedies() {
    return this == ROLLBACK ? new Remedy[] {MigrationRemedy.MERGE} : new Remedy[0];
  }
}
