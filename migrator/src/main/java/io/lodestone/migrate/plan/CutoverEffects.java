package io.lodestone.migrate.plan;

import io.lodestone.migrate.MigrationOptions;
import io.lodestone.migrate.PreflightCheck;
import io.lodestone.migrate.remedy.MigrationRemedy;

/** Names the outages and losses that each method causes. Stateless. */
public final class CutoverEffects {
  private static final String WAIT = "wait";

  private CutoverEffects() {}

  static PreflightCheck ofWriters(long millis) {
    return PreflightCheck.fine(
        WAIT,
        "writers will wait for about "
            + millis
            + " ms, plus the time that the cutover command takes. Their writes fail until they use"
            + " the destination, and must be retried; watches must reconnect");
  }

  static PreflightCheck ofKine() {
    return PreflightCheck.fine(
        WAIT,
        "the API servers are down from the fence command until the destination is started and"
            + " compared, and the cutover command has run; a write to the destination cannot be rolled back");
  }

  static PreflightCheck ofRollback(MigrationOptions options) {
    return PreflightCheck.fine(
        "rollback",
        options.settings().keepRollback()
            ? "possible until the finish; it stops the writers again"
            : "after the destination's first write, only a merge can go back, and it discards the source's history");
  }

  static PreflightCheck ofRunningDestination(MigrationOptions options) {
    return options.settings().copyUsers()
        ? PreflightCheck.warning(
            "cost",
            "the source's users, roles and passwords replace the destination's; the remaining TTL of leases is not migrated",
            "add any user that only the destination has to the source first")
        : PreflightCheck.warning(
                "cost",
                "the remaining TTL of leases is not migrated; users, roles and passwords are only if the destination has none, and would otherwise serve strangers",
                "set up users on the destination before the cutover, or let the migration write"
                    + " its data directories")
            .remediedBy(MigrationRemedy.WRITE_DATA);
  }

  /** For a replacement of members whose machines the migration does not change. */
  public static PreflightCheck ofRemovedMembers(MigrationOptions options) {
    return PreflightCheck.fine(
        "old members",
        "are removed "
            + (options.settings().keepRollback() ? "at the finish" : "soon after the cutover")
            + ", which cannot be undone; a client that knows only their addresses then loses etcd, and its leases");
  }
}
