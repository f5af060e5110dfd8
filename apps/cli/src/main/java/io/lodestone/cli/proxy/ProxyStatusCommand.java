package io.lodestone.cli.proxy;

import io.lodestone.cli.process.Ending;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Implements {@code proxy status}. */
@Command(
    name = "status",
    mixinStandardHelpOptions = true,
    description =
        "Shows which cluster and member each running proxy uses, and whether it is"
            + " holding writes.",
    footerHeading = "%nExample:%n",
    footer =
        "  lodestone proxy status --endpoints 10.0.1.1:23790,10.0.1.2:23790 --admin-token-file token")
public final class ProxyStatusCommand implements Callable<Ending> {
  @Mixin private final ProxyAdminOptions proxies = new ProxyAdminOptions();

  @Override
  public Ending call() throws IOException {
    return proxies.printStatus();
  }
}
