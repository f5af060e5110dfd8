package io.lodestone.cli.proxy;

import io.lodestone.cli.option.CommaList;
import io.lodestone.cli.process.Ending;
import io.lodestone.client.Endpoint;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code proxy switch}, the step of a cutover by hand. */
@Command(
    name = "switch",
    mixinStandardHelpOptions = true,
    description = {
      "Switches running proxies to another cluster. The switch survives a restart.",
      "The new cluster must have the same revisions, as it does after a migration,"
          + " because watches resume there. Held writes stay held."
    },
    footerHeading = "%nExample:%n",
    footer =
        "  lodestone proxy switch --to-endpoints 10.0.2.1:2379 --endpoints 10.0.1.1:23790 --admin-token-file token")
public final class ProxySwitchCommand implements Callable<Ending> {
  @Option(
      names = "--to-endpoints",
      required = true,
      split = ",",
      preprocessor = CommaList.class,
      paramLabel = "URL",
      description =
          "the new cluster's members as the proxies reach them, comma-separated; without http:// or https://, TLS is used if a TLS option is given")
  private List<String> endpoints = List.of();

  @Option(
      names = "--force",
      description =
          "switch even if the new cluster has a lower revision, or a login hides that; at a lower one, watches miss changes")
  private boolean force;

  @Mixin private final ProxyAdminOptions proxies = new ProxyAdminOptions();

  @Override
  public Ending call() throws IOException, InterruptedException {
    List<Endpoint> members = proxies.parseEndpoints("--to-endpoints", endpoints);
    return proxies.change(
        proxy -> force ? proxy.forceSwitch(members) : proxy.switchCluster(members));
  }
}
