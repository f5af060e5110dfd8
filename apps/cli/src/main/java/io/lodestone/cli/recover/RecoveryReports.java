package io.lodestone.cli.recover;

import io.lodestone.cli.output.Report;
import io.lodestone.restore.plan.HashProof;
import io.lodestone.restore.plan.RecoveryPlan;
import io.lodestone.restore.recover.RecoveredMember;
import io.lodestone.restore.recover.RecoveryOutcome;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Builds the reports of a recovery and of its undo. Stateless. */
final class RecoveryReports {
  private RecoveryReports() {}

  static Report of(RecoveryPlan plan, RecoveryPlan.Point point) {
    Report report = new Report();
    point.lineage().ifPresent(name -> report.detail("lineage", name));
    return report
        .fact("restoredRevision", point.revision())
        .fact("stateOf", point.stateAt())
        .fact("leftOutRevisions", point.lostRevisions())
        .fact("revision", plan.newRevision());
  }

  static String label(RecoveryOutcome.Backup backup) {
    return backup.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  static Report withMembers(Report report, List<RecoveredMember> members) {
    for (RecoveredMember one : members) {
      Optional<Long> hash = one.proof().flatMap(HashProof::hash);
      report.row(
          "members",
          "host",
          one.host(),
          "member",
          one.member(),
          "proved",
          hash.isPresent(),
          "hashKv",
          hash.map(String::valueOf).orElse(""),
          "atRevision",
          one.proof().flatMap(HashProof::revision).map(String::valueOf).orElse(""),
          "aside",
          one.aside());
    }
    return report;
  }
}
