package io.lodestone.migrate.plan;

import io.lodestone.migrate.FenceKind;
import io.lodestone.migrate.MigrationMethod;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.migrate.PreflightCheck;
import io.lodestone.migrate.remedy.MigrationRemedy;
import java.util.ArrayList;
import java.util.List;

/** Checks the options of a migration whose source is kine, which has no alarms, users or hashes. */
public final class KineChecks {
  private KineChecks() {}

  public static List<PreflightCheck> of(MigrationOptions options) {
    List<PreflightCheck> checks = new ArrayList<>();
    checks.add(
        PreflightCheck.fine(
            "method",
            "the source is kine: the destination is seeded late, and compared key by key"));
    checks.add(CutoverEffects.ofKine());
    if (options.seed().isEmpty() || options.settings().method() != MigrationMethod.BY_API) {
      checks.add(
          PreflightCheck.problem(
              "method",
              "kine can only be migrated with a late seed",
              "specify a directory for the destination's data, and no other method"));
    }
    if (options.settings().fence() == FenceKind.ALARM
        || options.settings().fence() == FenceKind.AUTH) {
      checks.add(
          PreflightCheck.problem(
                  "fence",
                  "kine cannot refuse writes",
                  "provide a fence command that stops the API servers and leaves kine running")
              .remediedBy(MigrationRemedy.FENCE_COMMAND));
    }
    if (options.settings().keepRollback()) {
      checks.add(
          PreflightCheck.problem(
              "rollback",
              "writes cannot be replayed on kine",
              "migrate it without the option to roll back; its database stays as it was at the"
                  + " cutover"));
    }
    return checks;
  }
}
