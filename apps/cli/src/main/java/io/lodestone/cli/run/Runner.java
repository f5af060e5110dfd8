package io.lodestone.cli.run;

import io.lodestone.api.Consent;
import io.lodestone.api.Harm;
import io.lodestone.api.KeyText;
import io.lodestone.api.Operation;
import io.lodestone.api.Outcome;
import io.lodestone.api.Plan;
import io.lodestone.cli.output.Questions;
import io.lodestone.cli.process.Ending;
import java.io.IOException;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Runs an operation for a command: shows its plan, has its harms accepted, acts, and prints the
 * outcome. Every command that changes something goes through here. Confined to one thread.
 */
public final class Runner {
  private final Questions questions;
  private Consent given = Consent.NONE;
  private boolean dryRun;
  private boolean confirmed = true;

  public Runner(Questions questions) {
    this.questions = questions;
  }

  /** Returns a runner that asks only about harms, and only at a terminal. */
  public static Runner of(CommandSpec command) {
    return new Runner(Questions.atTerminal(command.commandLine().getErr()));
  }

  /** Sets the harms that the command line accepts. */
  public Runner accepting(Consent consent) {
    given = consent;
    return this;
  }

  /** Takes the value of {@code --dry-run}. */
  public Runner dryRun(boolean stopAfterPlan) {
    dryRun = stopAfterPlan;
    return this;
  }

  /** Takes the value of {@code --yes}, without which the plan needs a yes. It accepts no harm. */
  public Runner confirmed(boolean yes) {
    confirmed = yes;
    return this;
  }

  public <P extends Plan, R> Ending run(Operation<P, R> operation, Presenter<P, R> presenter)
      throws IOException, InterruptedException {
    P plan = operation.plan();
    presenter.showPlan(plan);
    for (Harm harm : plan.harms()) {
      if (dryRun || given.covers(harm.kind())) {
        warn(harm);
      }
    }
    if (dryRun) {
      presenter.printDryRun(plan);
      return Ending.COMPLETE;
    }
    Consent consent = questions.accept(plan.harms(), given);
    if (!confirmed && !plan.targets().isEmpty()) {
      questions.confirm();
    }
    Outcome<R> outcome = operation.run(plan, consent);
    presenter.printOutcome(plan, outcome);
    return Ending.with(outcome.shortfalls());
  }

  private void warn(Harm harm) {
    String state = given.covers(harm.kind()) ? "accepted" : "not accepted";
    questions
        .err()
        .println(
            "warning: %s (%s, %s)"
                .formatted(KeyText.visible(harm.description()), harm.kind().label(), state));
  }
}
