package io.lodestone.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.JavaProgram;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members whose hosts are called as containers are. */
final class AnyHostResolverTest {
  @TempDir Path folder;

  /** Asks the member at {@code arguments[0]} for its revision. */
  static final class Asking {
    private Asking() {}

    public static void main(String[] arguments) throws IOException {
      Endpoint endpoint = Endpoint.parse(arguments[0]);
      System.out.println("by HTTP at " + HttpClientUrl.of(URI.create(endpoint.toString())));
      try (EtcdConnection connection = EtcdConnection.open(ClientOptions.of(endpoint.toString()))) {
        System.out.println("revision " + connection.status(endpoint).getHeader().getRevision());
      }
    }
  }

  @Test
  void aHostWithAnUnderscoreIsReached() throws Exception {
    Path hosts = Files.writeString(folder.resolve("hosts"), "127.0.0.1 project_etcd_1\n");
    try (EtcdCluster cluster = EtcdCluster.of(EtcdRelease.of("3.5"), folder).start()) {
      String port = cluster.endpoints().get(0).replaceFirst(".*:", "");
      List<String> command =
          JavaProgram.command(
              Asking.class, List.of("-Djdk.net.hosts.file=" + hosts), "project_etcd_1:" + port);
      try (ChildProcess asking = ChildProcess.start(command, Map.of(), folder.resolve("log"))) {
        assertThat(asking.waitFor(60)).as(asking.output()).isZero();
        assertThat(asking.output())
            .contains("revision 1")
            .contains("by HTTP at http://127.0.0.1:" + port);
      }
    }
  }
}
