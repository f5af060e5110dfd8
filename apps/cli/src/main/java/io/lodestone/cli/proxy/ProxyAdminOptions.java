package io.lodestone.cli.proxy;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.Operation;
import io.lodestone.api.Target;
import io.lodestone.api.proxypb.ProxyStatusResponse;
import io.lodestone.cli.option.ClusterOptions;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.run.Runner;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.client.ProxyAdminClient;
import io.lodestone.settings.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options of the commands that control running proxies, and the report that they print. */
final class ProxyAdminOptions {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  @Mixin private final ClusterOptions proxies = new ClusterOptions();

  @Option(
      names = "--admin-token-file",
      required = true,
      paramLabel = "FILE",
      description = "file with the proxies' admin token")
  private Path tokenFile = Path.of("");

  @Mixin private final OutputOption output = new OutputOption();

  /** Reads another option's addresses by the same rule as the proxies'. */
  List<Endpoint> parseEndpoints(String option, List<String> addresses) throws IOException {
    return proxies.toClientOptions(option, addresses).endpoints();
  }

  /** Changes each proxy of {@code --endpoints} in turn, and prints their states. */
  Ending change(Function<ProxyAdminClient, ProxyStatusResponse> call)
      throws IOException, InterruptedException {
    ClientOptions options = proxies.toClientOptions();
    Target target = new Target.Named("proxies", options.endpoints().toString());
    return Runner.of(command)
        .run(
            Operation.atomic(target, () -> askEach(options, call)),
            (plan, outcome) -> output.print(outcome.result()));
  }

  Ending printStatus() throws IOException {
    output.print(askEach(proxies.toClientOptions(), ProxyAdminClient::status));
    return Ending.COMPLETE;
  }

  private Report askEach(
      ClientOptions options, Function<ProxyAdminClient, ProxyStatusResponse> call)
      throws IOException {
    Optional<String> token = Optional.of(TextFile.secret(tokenFile, tokenFile.toString()));
    Report report = new Report();
    try {
      for (Endpoint proxy : options.endpoints()) {
        try (ProxyAdminClient client = new ProxyAdminClient(proxy, options, token)) {
          add(report, proxy, call.apply(client));
        }
      }
    } catch (LodestoneException e) {
      // The report shows which proxies were reached.
      if (!report.tree().isEmpty()) {
        output.print(report);
      }
      throw e;
    }
    return report;
  }

  private static void add(Report report, Endpoint proxy, ProxyStatusResponse status) {
    report.row(
        "proxies",
        "proxy",
        proxy.toString(),
        "healthy",
        status.getHealthy(),
        "member",
        status.getMember(),
        "endpoints",
        String.join(",", status.getEndpointsList()),
        "holdMillis",
        status.getHoldMillis(),
        "heldWrites",
        status.getHeldWrites());
  }
}
