package io.lodestone.cli.proxy;

import io.lodestone.cli.process.Ending;
import io.lodestone.client.ProxyAdminClient;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Implements {@code proxy release}, which ends maintenance mode. */
@Command(
    name = "release",
    mixinStandardHelpOptions = true,
    description = "Makes running proxies release held writes and resume forwarding.",
    footerHeading = "%nExample:%n",
    footer =
        "  lodestone proxy release --endpoints 10.0.1.1:23790,10.0.1.2:23790 --admin-token-file token")
public final class ProxyReleaseCommand implements Callable<Ending> {
  @Mixin private final ProxyAdminOptions proxies = new ProxyAdminOptions();

  @Override
  public Ending call() throws IOException, InterruptedException {
    return proxies.change(ProxyAdminClient::releaseWrites);
  }
}
