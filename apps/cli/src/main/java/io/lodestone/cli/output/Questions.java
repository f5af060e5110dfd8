package io.lodestone.cli.output;

import io.lodestone.api.Consent;
import io.lodestone.api.Harm;
import io.lodestone.api.KeyText;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.resolve.RecoveryMoment;
import io.lodestone.settings.Numbers;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Asks the person at the terminal. No answer is never taken for a yes.
 *
 * @param canAsk whether somebody is there
 */
public record Questions(BufferedReader in, PrintWriter err, boolean canAsk) {
  /** Asks on standard input if the program runs at a terminal. */
  public static Questions atTerminal(PrintWriter err) {
    return new Questions(
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)),
        err,
        ProgressDisplay.isShown());
  }

  /** Empty if there is nothing to choose. */
  public Optional<RecoveryMoment> choose(List<RecoveryMoment> moments) throws IOException {
    if (moments.size() < 2) {
      return Optional.empty();
    }
    for (int i = 0; i < moments.size(); i++) {
      RecoveryMoment moment = moments.get(i);
      err.printf(
          Locale.ROOT,
          "%3d  %s  revision %d  %s%n",
          i + 1,
          moment.at().truncatedTo(ChronoUnit.SECONDS),
          moment.revision(),
          KeyText.visible(moment.description()));
    }
    while (true) {
      Optional<Long> number =
          Numbers.parse(ask("Which point? [1-" + moments.size() + "] "))
              .filter(one -> one >= 1 && one <= moments.size());
      if (number.isPresent()) {
        return Optional.of(moments.get(number.get().intValue() - 1));
      }
    }
  }

  /** Returns only if the person agrees. */
  public void confirm() throws IOException {
    if (!canAsk || !agrees("Go on?")) {
      throw notConfirmed();
    }
  }

  /** Returns a consent that covers all these harms, or fails with those that nobody accepts. */
  public Consent accept(List<Harm> harms, Consent given) throws IOException {
    Consent consent = given;
    for (Harm harm : harms) {
      if (!canAsk || given.covers(harm.kind())) {
        continue;
      }
      err.println("warning: " + KeyText.visible(harm.description()));
      if (!agrees("Accept that?")) {
        given.require(harms);
      }
      consent = consent.and(harm.kind());
    }
    consent.require(harms);
    return consent;
  }

  private boolean agrees(String question) throws IOException {
    err.print(question + " [y/N] ");
    err.flush();
    String answer = in.readLine();
    return answer != null && answer.strip().matches("(?i)y(es)?");
  }

  private String ask(String question) throws IOException {
    err.print(question);
    err.flush();
    return Optional.ofNullable(in.readLine()).orElseThrow(Questions::notConfirmed).strip();
  }

  private static LodestoneException notConfirmed() {
    return new LodestoneException(
        "nothing was changed, because the plan was not confirmed", "answer yes, or pass --yes");
  }
}
