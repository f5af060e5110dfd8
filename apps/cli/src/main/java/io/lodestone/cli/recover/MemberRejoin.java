package io.lodestone.cli.recover;

import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.restore.recover.Recovery;
import io.lodestone.restore.recover.RecoveryOverview;
import io.lodestone.restore.recover.Rejoin;
import java.io.IOException;
import java.util.List;

/**
 * Implements {@code recover --rejoin}.
 *
 * @param via client URLs of running members
 */
record MemberRejoin(List<String> via) implements RecoverySession.Work {
  @Override
  public Ending run(RecoverySession session) throws IOException, InterruptedException {
    Recovery recovery = session.recovery();
    RecoveryDisplay display = session.display();

    try (Rejoin member = recovery.rejoin(via)) {
      Rejoin.Plan plan = member.plan();
      display.rejoinPlan(plan);
      Report report =
          new Report().fact("member", plan.host().member()).fact("clusterId", plan.clusterId());
      plan.oldId().ifPresent(id -> report.fact("oldMemberId", id));
      if (!session.dryRun()) {
        if (plan.origin() != RecoveryOverview.Origin.FINISHED) {
          session.confirm();
        }
        Rejoin.Result result = member.run();
        report
            .fact("memberId", result.memberId())
            .fact("proved", true)
            .fact("hashKv", String.valueOf(result.hashKv()))
            .fact("aside", result.aside());
      }
      Ending outcome = Ending.with(member.shortfalls());
      session.output().print(report.shortfalls(outcome.shortfalls()));
      if (!session.dryRun()) {
        display.printLeftToDo();
      }
      return outcome;
    }
  }
}
