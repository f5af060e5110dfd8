package io.lodestone.repository.objects;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.JavaProgram;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A house whose only way out is a proxy, which the environment names. */
@Tag("slow")
final class WebProxyTest {
  private static final String ADDRESS = "s3://bucket?endpoint=https://store.invalid&region=here";

  @TempDir Path folder;

  @Test
  @Timeout(60)
  void aStoreBehindItIsAskedForByItsName() throws Exception {
    try (ServerSocket proxy = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
      String url = "http://127.0.0.1:" + proxy.getLocalPort();
      List<String> command = JavaProgram.command(Asking.class, List.of());
      Map<String, String> environment = Map.of("HTTPS_PROXY", url, "NO_PROXY", "");
      try (ChildProcess asking = ChildProcess.start(command, environment, folder.resolve("log"));
          Socket asked = proxy.accept();
          BufferedReader lines =
              new BufferedReader(
                  new InputStreamReader(asked.getInputStream(), StandardCharsets.US_ASCII))) {
        assertThat(lines.readLine()).startsWith("CONNECT store.invalid:443 ");
        assertThat(asking.isAlive()).isTrue();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {".invalid", "invalid", "here,store.invalid"})
  @Timeout(60)
  void aStoreInTheHouseIsNot(String inside) throws Exception {
    try (ServerSocket proxy = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
      String url = "http://127.0.0.1:" + proxy.getLocalPort();
      List<String> command = JavaProgram.command(Asking.class, List.of());
      Map<String, String> environment = Map.of("HTTPS_PROXY", url, "NO_PROXY", inside);
      try (ChildProcess asking = ChildProcess.start(command, environment, folder.resolve("log"))) {
        assertThat(asking.waitFor(50)).isNotZero();
        assertThat(asking.output()).contains("UnknownHostException");
      }
    }
  }

  static final class Asking {
    public static void main(String[] arguments) throws Exception {
      try (ObjectStore store =
          ObjectStores.open(ADDRESS, new ObjectStoreCredentials("access", "secret"))) {
        System.out.println(store.size("name"));
      }
    }
  }
}
