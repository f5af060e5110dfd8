package io.lodestone.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.UnavailableException;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.FlakyTcpProxy;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three members of stock etcd: two are one side, of which the first never answers. */
@Timeout(60)
@Tag("slow")
@Tag("ci")
final class MemberHashesTest {
  private static final Duration SOON = Duration.ofMillis(200);

  @TempDir Path folder;

  @Test
  void membersThatServeAreAskedOneAfterTheOther() throws Exception {
    try (EtcdCluster cluster =
            EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd")).members(3).start();
        FlakyTcpProxy silent =
            FlakyTcpProxy.to(cluster.endpoints().get(0).replaceFirst(".*//", ""));
        EtcdConnection source = connect(silent.endpoint(), cluster.endpoints().get(1));
        EtcdConnection destination = connect(cluster.endpoints().get(2))) {
      cluster.etcdctl("put", "key", "value");
      silent.silence();
      Side ours = Side.of(Side.SOURCE, source);
      Side theirs = Side.of(Side.DESTINATION, destination);

      assertThatThrownBy(() -> MemberHashes.at(ours, theirs, 2).ask())
          .isInstanceOf(UnavailableException.class);
      assertThat(asked(cluster.endpoints().get(1))).isZero();
      assertThat(asked(cluster.endpoints().get(2))).isOne();

      assertThatThrownBy(() -> MemberHashes.atRest(ours, theirs, 2).ask())
          .isInstanceOf(UnavailableException.class);
      assertThat(asked(cluster.endpoints().get(1))).isOne();
    }
  }

  private static EtcdConnection connect(String... endpoints) {
    return EtcdConnection.open(ClientOptions.of(endpoints).withTimeouts(SOON, SOON));
  }

  /** How often a member was asked for its hash, by its own account. */
  private static long asked(String endpoint) throws Exception {
    URI metrics = URI.create("http://" + endpoint.replaceFirst(".*//", "") + "/metrics");
    return HttpClient.newHttpClient()
        .send(HttpRequest.newBuilder(metrics).build(), HttpResponse.BodyHandlers.ofString())
        .body()
        .lines()
        .filter(line -> line.startsWith("grpc_server_started_total{grpc_method=\"HashKV\""))
        .mapToLong(line -> Long.parseLong(line.substring(line.lastIndexOf(' ') + 1)))
        .sum();
  }
}
