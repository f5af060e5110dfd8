package io.lodestone.cli.recover;

import io.lodestone.api.Outcome;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.run.Presenter;
import io.lodestone.restore.rejoin.Rejoin;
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
    try (Rejoin member = session.recovery().rejoin(via)) {
      return session.runner().run(member, new Display(session));
    }
  }

  private record Display(RecoverySession session) implements Presenter<Rejoin.Plan, Rejoin.Result> {
    @Override
    public void showPlan(Rejoin.Plan plan) {
      session.display().rejoinPlan(plan);
    }

    @Override
    public void printDryRun(Rejoin.Plan plan) throws IOException {
      session.output().print(describe(plan).shortfalls(List.of()));
    }

    @Override
    public void printOutcome(Rejoin.Plan plan, Outcome<Rejoin.Result> outcome) throws IOException {
      Rejoin.Result result = outcome.result();
      session
          .output()
          .print(
              describe(plan)
                  .fact("memberId", result.memberId())
                  .fact("proved", true)
                  .fact("hashKv", String.valueOf(result.hashKv()))
                  .fact("aside", result.aside())
                  .shortfalls(outcome.shortfalls()));
      session.display().printLeftToDo();
    }

    private static Report describe(Rejoin.Plan plan) {
      Report report =
          new Report()
              .fact("member", plan.host().member())
              .fact("clusterId", plan.clusterId().toString());
      plan.oldId().ifPresent(id -> report.fact("oldMemberId", id));
      return report;
    }
  }
}
