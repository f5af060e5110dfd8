package io.lodestone.cli.inspect;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.LodestoneException;
import io.lodestone.backup.config.ClusterValues;
import io.lodestone.cli.hint.Hints;
import io.lodestone.cli.option.AccessOptions;
import io.lodestone.cli.option.ClusterOptions;
import io.lodestone.cli.option.Converters;
import io.lodestone.cli.option.KeysetOption;
import io.lodestone.cli.option.RepositoryOption;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.process.Program;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.inspect.AlarmInspection;
import io.lodestone.inspect.ClusterInspections;
import io.lodestone.inspect.ConsistencyInspection;
import io.lodestone.inspect.HealthInspection;
import io.lodestone.inspect.Inspection;
import io.lodestone.inspect.InspectionFinding;
import io.lodestone.inspect.InspectionFinding.Verdict;
import io.lodestone.inspect.InspectionRun;
import io.lodestone.inspect.InspectionRunner;
import io.lodestone.inspect.LeaseInspection;
import io.lodestone.inspect.LiveKeyspaceInspection;
import io.lodestone.inspect.LiveWriteInspection;
import io.lodestone.inspect.ProxyTrafficInspection;
import io.lodestone.inspect.RepositoryInspections;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.VerdictLimits;
import io.lodestone.restore.access.RepositoryRequest;
import io.lodestone.restore.access.ResolvedRepository;
import io.lodestone.restore.settings.AgentSettings;
import io.lodestone.revisions.files.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Implements {@code inspect}, which reports what is wrong with a cluster and its backups, or soon
 * will be.
 */
@Command(
    name = "inspect",
    mixinStandardHelpOptions = true,
    description = {
      "Checks a cluster for problems, and with --repository its backups too. Changes nothing.",
      "Inspects health, alarms, consistency, leases, backup, requests and keys. Exits with 3"
          + " if there is a problem, and with 0 if there are",
      "only warnings."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  lodestone inspect --endpoints 10.0.0.1:2379,10.0.0.2:2379,10.0.0.3:2379",
      "  lodestone inspect keys requests --endpoints 10.0.0.1:2379 --watch-time 30s",
      "  lodestone inspect backup requests --endpoints 10.0.0.1:2379 --repository s3://backups/prod"
    })
public final class InspectCommand implements Callable<Ending>, AccessOptions {
  private static final List<String> OF_CLUSTERS =
      List.of("health", "alarms", "consistency", "leases");

  private static final List<String> OF_BACKUPS = RepositoryInspections.NAMES;
  private static final List<String> LIVE_OPTIONS =
      List.of("--scan-time", "--watch-time", "--prefix");

  @Parameters(
      paramLabel = "WHAT",
      description =
          "any of health, alarms, consistency, leases, backup, requests, keys. The last three read"
              + " --repository; without one, requests and keys read the cluster, but only if you"
              + " name them. Default: all, except that members with more than 256 MiB in use are"
              + " not compared, since hashing blocks their writes")
  private List<String> wanted = List.of();

  @Spec private CommandSpec command;

  @Mixin private final ClusterOptions cluster = new ClusterOptions();

  @Option(
      names = "--repository",
      paramLabel = "URI",
      converter = Converters.Repository.class,
      description = RepositoryOption.HELP)
  private Optional<String> given = Optional.empty();

  @Mixin private final KeysetOption keyset = new KeysetOption();

  @Option(
      names = "--quota-bytes",
      paramLabel = "N",
      defaultValue = "2147483648",
      converter = Converters.Bytes.class,
      description =
          "the members' --quota-backend-bytes; default: what each member reports, else etcd's 2 GiB")
  private long quotaBytes = 2L << 30;

  @Option(
      names = "--max-backup-age",
      paramLabel = "TIME",
      description =
          "maximum age of the newest restorable point; default: the cluster's notify.after, else 5m")
  private Optional<Duration> maxBackupAge = Optional.empty();

  @Option(
      names = "--max-proof-age",
      paramLabel = "TIME",
      description = "maximum age of the last drill; default: 168h (a week)")
  private Optional<Duration> maxProofAge = Optional.empty();

  @Option(
      names = "--revisions",
      paramLabel = "N",
      defaultValue = "10000",
      converter = Converters.Positive.class,
      description =
          "how many of the backup's newest revisions the 'requests' inspection analyzes;"
              + " default: 10000")
  private long revisions = 10_000;

  @Option(
      names = "--scan-time",
      paramLabel = "TIME",
      defaultValue = "30s",
      description =
          "how long the 'keys' or 'leases' inspection may scan the cluster; it reports an incomplete"
              + " scan; default: 30s")
  private Duration scanTime = Duration.ofSeconds(30);

  @Option(
      names = "--watch-time",
      paramLabel = "TIME",
      defaultValue = "5s",
      description =
          "how long the 'requests' inspection watches the cluster, or the clients of"
              + " proxies; default: 5s")
  private Duration watchTime = Duration.ofSeconds(5);

  @Option(
      names = "--prefix",
      paramLabel = "P",
      description = "limit the 'leases', 'keys' and 'requests' inspections to keys with prefix P")
  private Optional<ByteString> prefix = Optional.empty();

  @Mixin private final OutputOption output = new OutputOption();

  @Override
  public Ending call() throws IOException, InterruptedException {
    misuse()
        .ifPresent(
            what -> {
              throw new ParameterException(command.commandLine(), what);
            });
    ClientOptions options = cluster.toClientOptions();
    InspectionRunner findings = new InspectionRunner();
    try (ScratchDirectory work = ScratchDirectory.create("inspect");
        EtcdConnection connection = EtcdConnection.open(options)) {
      runIfWanted(findings, new HealthInspection(connection));
      runIfWanted(findings, new AlarmInspection(connection, quotaBytes));
      runIfWanted(
          findings,
          new ConsistencyInspection(
              options,
              work.path(),
              wanted.contains("consistency") ? Long.MAX_VALUE : ClusterInspections.MAX_HASH_BYTES));
      KeyRange range = prefix.map(KeyRange::prefix).orElse(KeyRange.all());
      runIfWanted(
          findings, new LeaseInspection(connection, range, scanTime, wanted.contains("leases")));
      if (repository().isPresent()) {
        addBackups(findings, connection, work.path());
      } else if (!wanted.isEmpty()) {

        if (wanted.contains("requests")) {
          findings.run(requests(options, connection, range));
        }
        runIfWanted(findings, new LiveKeyspaceInspection(connection, range, scanTime));
      }
    }
    InspectionRun run = findings.result(Instant.now());
    output.print(report(run));
    // A missing user is a mistake of the caller, not a problem of the cluster.
    if (findings.missingLogin().isPresent()) {
      throw findings.missingLogin().get();
    }
    return run.count(Verdict.PROBLEM) > 0 ? Ending.PROBLEM : Ending.COMPLETE;
  }

  /** Proxies count all requests. A cluster shows only its writes, by a watch. */
  private Inspection requests(ClientOptions options, EtcdConnection connection, KeyRange range) {
    Optional<Inspection> ofProxies =
        prefix.isEmpty() ? ProxyTrafficInspection.begin(options, watchTime) : Optional.empty();
    return ofProxies.orElseGet(() -> new LiveWriteInspection(connection, range, watchTime));
  }

  private void runIfWanted(InspectionRunner findings, Inspection inspection)
      throws InterruptedException {
    if (wanted.isEmpty() || wanted.contains(inspection.name())) {
      findings.run(inspection);
    }
  }

  private static Report report(InspectionRun run) {
    Report report = new Report().list("observations");
    for (InspectionRun.Entry entry : run.entries()) {
      InspectionFinding finding = entry.finding();
      report.row(
          "observations",
          "inspection",
          entry.inspection(),
          "verdict",
          finding.verdict(),
          "subject",
          finding.subject(),
          "seen",
          finding.seen(),
          "hint",
          Hints.of(finding.hint(), finding.remedies()));
    }
    return report
        .fact("problems", run.count(Verdict.PROBLEM) > 0)
        .fact("warnings", run.count(Verdict.WARNING));
  }

  private Optional<String> misuse() {
    for (String name : wanted) {
      if (name.equals("backup") && repository().isEmpty()) {
        return Optional.of("the 'backup' inspection needs --repository");
      }
      if (!OF_BACKUPS.contains(name) && !OF_CLUSTERS.contains(name)) {
        return Optional.of(
            "unknown inspection '"
                + name
                + "'; choose from "
                + String.join(", ", OF_CLUSTERS)
                + ", "
                + String.join(", ", OF_BACKUPS));
      }
    }
    boolean live =
        wanted.contains("leases")
            || (repository().isEmpty() && !Collections.disjoint(wanted, OF_BACKUPS));
    return LIVE_OPTIONS.stream()
        .filter(option -> !live && command.commandLine().getParseResult().hasMatchedOption(option))
        .findFirst()
        .map(
            option ->
                option
                    + " applies to a running cluster: select keys or requests, and omit --repository");
  }

  /** A backup that cannot be read is a finding in the report, with all the others. */
  private void addBackups(InspectionRunner findings, EtcdConnection connection, Path work)
      throws IOException, InterruptedException {
    List<String> names =
        OF_BACKUPS.stream().filter(name -> wanted.isEmpty() || wanted.contains(name)).toList();
    if (names.isEmpty()) {
      return;
    }
    try (Repository opened =
        Repository.open(repository().orElseThrow().openStore(), keyset.cipher())) {
      Optional<AgentSettings.Cluster> saved = repository().orElseThrow().saved();
      new RepositoryInspections(
              names,
              limits(saved),
              Program.of(command).seenEntries(),
              saved.map(AgentSettings.Cluster::name),
              revisions,
              work)
          .run(opened, connection, findings);
    } catch (LodestoneException | IOException e) {
      findings.add(names.get(0), InspectionFinding.unseen("repository", e));
    }
  }

  private VerdictLimits limits(Optional<AgentSettings.Cluster> saved) {
    VerdictLimits usual = saved.map(ClusterValues::limits).orElse(VerdictLimits.DEFAULT);
    return new VerdictLimits(
        maxBackupAge.orElse(usual.usualDelay()),
        maxBackupAge.orElse(usual.longestDelay()),
        maxProofAge.orElse(usual.drillAge()));
  }

  private Optional<ResolvedRepository> repository() {
    return Program.of(command).access().repository();
  }

  @Override
  public RepositoryRequest repositoryRequest() {
    boolean plain =
        command.commandLine().getParseResult().matchedOptions().stream()
            .allMatch(option -> option.longestName().equals("--output"));
    return plain
        ? new RepositoryRequest(RepositoryRequest.Need.PREFERRED, given)
        : RepositoryRequest.optional(given);
  }
}
