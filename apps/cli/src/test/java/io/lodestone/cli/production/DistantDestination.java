package io.lodestone.cli.production;

import com.google.common.collect.Iterables;
import io.lodestone.testkit.FlakyTcpProxy;
import io.lodestone.testkit.production.ProductionCluster;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Three new members with a CA of their own, whose client and peer ports are 30 ms away. */
final class DistantDestination implements AutoCloseable {
  private static final int MEMBERS = 3;
  private final ProductionCluster cluster;
  private final List<FlakyTcpProxy> clientLinks = new ArrayList<>();
  private final List<FlakyTcpProxy> peerLinks = new ArrayList<>();

  DistantDestination(ProductionCluster cluster) throws IOException {
    this.cluster = cluster;
    for (int i = 0; i < MEMBERS; i++) {
      clientLinks.add(distant(cluster.member(i).endpoint()));
      peerLinks.add(distant(URI.create(cluster.member(i).peerUrl()).getAuthority()));
    }
  }

  private static FlakyTcpProxy distant(String server) throws IOException {
    FlakyTcpProxy link = FlakyTcpProxy.to(server);
    link.setRoundTrip(Duration.ofMillis(30));
    return link;
  }

  /** The endpoints have no scheme, which the TLS options must supply. */
  List<String> clientOptions() {
    List<String> options = new ArrayList<>(cluster.tlsFlags("--to-"));
    options.add(
        "--to-endpoints="
            + clientLinks.stream().map(FlakyTcpProxy::endpoint).collect(Collectors.joining(",")));
    return options;
  }

  /** With these peer URLs, the members are also 30 ms from each other. */
  String initialCluster(String namePrefix) {
    return IntStream.range(0, MEMBERS)
        .mapToObj(i -> namePrefix + (i + 1) + "=https://" + peerLinks.get(i).endpoint())
        .collect(Collectors.joining(","));
  }

  @Override
  public void close() throws IOException {
    for (FlakyTcpProxy link : Iterables.concat(clientLinks, peerLinks)) {
      link.close();
    }
  }
}
