package io.lodestone.bench.store;

import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.client.MetricsScraper;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;

/** A stock etcd with keys, and a proxy in front of it, as processes of their own. */
final class ProxiedEtcd implements AutoCloseable {
  private final Contender etcd;
  private final String endpoint = "127.0.0.1:" + FreePorts.take();
  private final ChildProcess proxy;

  /** The streams and watchers that the proxy has open at etcd. */
  record Upstream(long streams, long watchers) {
    @Override
    public String toString() {
      return streams + ", " + watchers;
    }
  }

  /**
   * @param program gets etcd's command line for a proxy
   */
  ProxiedEtcd(String name, Path program, Path folder, int keys)
      throws IOException, InterruptedException, ExecutionException {
    etcd = new Contender(name, List.of(EtcdRelease.of("3.5").etcd().toString()), folder);
    etcd.start();
    new Fill(etcd.connections(Integer.MAX_VALUE), keys, BenchRequests.VALUE_BYTES, 4).run();
    List<String> command =
        List.of(
            program.toString(),
            "grpc-proxy",
            "start",
            "--endpoints=" + etcd.endpoint(),
            "--listen-addr=" + endpoint,
            "--advertise-client-url=" + endpoint,
            "--data-dir=" + folder.resolve(name + "-proxy"));
    proxy = ChildProcess.start(command, Map.of(), folder.resolve(name + "-proxy.log"));
  }

  String endpoint() {
    return endpoint;
  }

  /** Of the proxy alone. */
  long proxyPid() {
    return proxy.pid();
  }

  Upstream upstream() throws IOException {
    String metrics =
        new MetricsScraper(ClientOptions.of(etcd.endpoint()))
            .page(Endpoint.parse(etcd.endpoint()), "/metrics");
    long streams =
        sum(metrics, "grpc_server_started_total\\{.*bidi_stream.*")
            - sum(metrics, "grpc_server_handled_total\\{.*bidi_stream.*");
    return new Upstream(streams, sum(metrics, "etcd_debugging_mvcc_watcher_total .*"));
  }

  private static long sum(String metrics, String linePattern) {
    return Math.round(
        metrics
            .lines()
            .filter(line -> line.matches(linePattern))
            .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
            .sum());
  }

  @Override
  public void close() {
    proxy.close();
    etcd.close();
  }
}
