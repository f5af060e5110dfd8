package io.lodestone.cli.recover;

import io.lodestone.api.KeyText;
import io.lodestone.backup.config.ClusterValues;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.process.Program;
import io.lodestone.repository.resolve.LineageResolver;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.access.ResolvedRepository;
import io.lodestone.restore.drill.Rehearsal;
import io.lodestone.restore.drill.RehearsalCheck;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Implements {@code recover --rehearse}, with its options. */
final class RehearsalOptions {
  @UsedBy({RecoverMode.REHEARSE})
  @Option(
      names = "--rehearse",
      description =
          "test the recovery in scratch space, on any machine and without contacting the cluster; exits with 3 if a check fails")
  private boolean requested;

  @Option(
      names = "--etcd-binary",
      paramLabel = "FILE",
      description = "the etcd for a rehearsal; default: the one on the PATH")
  private Optional<Path> etcd = Optional.empty();

  @UsedBy({RecoverMode.REHEARSE})
  @Option(
      names = "--apiserver-binary",
      paramLabel = "FILE",
      description = "the kube-apiserver for a rehearsal; default: the one on the PATH")
  private Optional<Path> apiServer = Optional.empty();

  boolean isRequested() {
    return requested;
  }

  Ending run(SourceOptions source, CommandSpec command, OutputOption output)
      throws IOException, InterruptedException {
    ResolvedRepository from =
        source
            .repository()
            .orElseThrow(
                () ->
                    new ParameterException(command.commandLine(), "--rehearse needs --repository"));
    etcd = etcd.or(() -> Program.of(command).access().cluster().flatMap(ClusterValues::etcdBinary));
    try (Repository repository = source.openRepository(from)) {
      return run(
          repository, source.lineage(), source.scratch(), command.commandLine().getErr(), output);
    }
  }

  private Ending run(
      Repository repository,
      Optional<String> lineage,
      Path scratch,
      PrintWriter err,
      OutputOption output)
      throws IOException, InterruptedException {
    Clock clock = Clock.systemUTC();
    Consumer<String> steps =
        line -> {
          err.println(KeyText.visible(line));
          err.flush();
        };
    Rehearsal.Outcome outcome =
        new Rehearsal(repository, scratch, etcd, apiServer, clock, steps)
            .run(
                new LineageResolver(repository, clock)
                    .naming(lineage)
                    .toRestore(RecoveryTarget.NEWEST)
                    .lineage());
    Report report =
        new Report()
            .fact("passed", outcome.passed())
            .detail("lineage", outcome.lineage())
            .fact("revision", outcome.revision())
            .fact("seconds", outcome.elapsed().toMillis() / 1000.0);
    for (RehearsalCheck check : outcome.checks()) {
      report.row(
          "checks",
          "check",
          check.name(),
          "result",
          check.result().name().toLowerCase(Locale.ROOT),
          "detail",
          check.detail());
    }
    output.print(report);
    return Ending.ofCheck(outcome.passed());
  }
}
