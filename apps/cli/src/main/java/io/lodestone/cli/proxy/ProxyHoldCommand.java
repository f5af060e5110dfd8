package io.lodestone.cli.proxy;

import io.lodestone.cli.option.Converters;
import io.lodestone.cli.process.Ending;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code proxy hold}, which begins maintenance mode. */
@Command(
    name = "hold",
    mixinStandardHelpOptions = true,
    description = {
      "Makes running proxies hold writes for a few seconds. Reads, watches and"
          + " keepalives continue.",
      "Returns when the cluster has answered all earlier writes."
    },
    footerHeading = "%nExample:%n",
    footer =
        "  lodestone proxy hold --for 10s --endpoints 10.0.1.1:23790,10.0.1.2:23790 --admin-token-file token")
public final class ProxyHoldCommand implements Callable<Ending> {
  @Option(
      names = "--for",
      paramLabel = "TIME",
      converter = Converters.Seconds.class,
      description =
          "how long to hold writes unless they are released earlier; at most 1m; default: 5s")
  private Duration duration = Duration.ofSeconds(5);

  @Mixin private final ProxyAdminOptions proxies = new ProxyAdminOptions();

  @Override
  public Ending call() throws IOException, InterruptedException {
    return proxies.change(proxy -> proxy.holdWrites(duration));
  }
}
