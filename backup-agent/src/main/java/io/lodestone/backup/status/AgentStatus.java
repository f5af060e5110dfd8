package io.lodestone.backup.status;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.Quantities;
import io.lodestone.backup.status.BackupStatus.Remark;
import io.lodestone.repository.files.AgentReport;
import io.lodestone.repository.files.AgentReports;
import io.lodestone.repository.remedy.RepositoryRemedy;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The agents of one cluster, by their last reports. Immutable.
 *
 * @param agents those that were seen in the last week, in the order of their hosts
 * @param warnings name those that are missing, fail or differ while another one works. If none
 *     works, the verdict says so
 */
@NullMarked
public record AgentStatus(List<Agent> agents, List<Remark> warnings) {
  private static final Duration LONGEST_SILENCE = AgentReports.INTERVAL.multipliedBy(3);
  private static final Duration REMEMBERED = Duration.ofDays(7);

  /**
   * One agent.
   *
   * @param silent whether its reports have ended without its saying that it stops
   */
  public record Agent(AgentReport report, boolean silent) {
    boolean runs() {
      return !silent && report.state() != AgentReport.State.STOPPED;
    }
  }

  /**
   * @param voters their names; empty if they are unknown
   */
  static AgentStatus read(AgentReports reports, List<String> voters, Instant now)
      throws IOException {
    List<Agent> agents = new ArrayList<>();
    List<Remark> warnings = new ArrayList<>();
    for (String name : reports.names()) {
      try {
        reports
            .read(name)
            .filter(report -> report.at().isAfter(now.minus(REMEMBERED)))
            .ifPresent(report -> agents.add(new Agent(report, isSilent(report, now))));
      } catch (LodestoneException e) {
        warnings.add(
            new Remark("an agent's report cannot be read: " + e.getMessage(), e.hint(), List.of()));
      }
    }
    agents.sort(Comparator.comparing(agent -> agent.report().host()));
    Optional<AgentReport> model =
        agents.stream()
            .filter(agent -> agent.runs() && agent.report().works())
            .map(Agent::report)
            .min(Comparator.comparing(AgentReport::state));
    if (model.isPresent()) {
      for (Agent agent : agents) {
        if (agent.runs()) {
          compare(agent.report(), model.get()).ifPresent(warnings::add);
        } else if (isMissed(agent, agents, voters)) {
          warnings.add(
              warning(
                  agent.report(),
                  "is missing since " + Quantities.time(agent.report().at()),
                  "start it there, or install it again"));
        }
      }
    }
    return new AgentStatus(List.copyOf(agents), List.copyOf(warnings));
  }

  private static boolean isSilent(AgentReport report, Instant now) {
    return report.state() != AgentReport.State.STOPPED
        && report.at().isBefore(now.minus(LONGEST_SILENCE));
  }

  /** Nobody misses the agent of a machine that a migration has retired, or that was replaced. */
  private static boolean isMissed(Agent gone, List<Agent> agents, List<String> voters) {
    Optional<String> member = gone.report().member();
    if (member.isEmpty()) {
      return gone.silent();
    }
    return (voters.isEmpty() || voters.contains(member.get()))
        && agents.stream()
            .noneMatch(other -> other.runs() && other.report().member().equals(member));
  }

  private static Optional<Remark> compare(AgentReport report, AgentReport model) {
    if (report.failure().isPresent()) {
      return Optional.of(
          warning(report, "fails: " + report.failure().get(), "read its log, or update its files"));
    }
    List<String> differences = new ArrayList<>();
    if (!report.build().equals(model.build())) {
      differences.add("build");
    }
    if (!report.keyId().equals(model.keyId())) {
      differences.add("key");
    }
    report.settings().stream()
        .filter(setting -> !model.settings().contains(setting))
        .forEach(setting -> differences.add("setting '" + setting.name() + "'"));
    return differences.isEmpty()
        ? Optional.empty()
        : Optional.of(
            warning(
                report,
                "differs from that on "
                    + model.host()
                    + " in its "
                    + String.join(", ", differences),
                "update the others from the machine that is right"));
  }

  private static Remark warning(AgentReport agent, String text, String hint) {
    return new Remark(
        "the agent on " + agent.host() + " " + text, hint, List.of(RepositoryRemedy.ADD_AGENT));
  }
}
