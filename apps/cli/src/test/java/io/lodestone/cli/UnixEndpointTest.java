package io.lodestone.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands reach a server through its Unix socket. */
@Tag("slow")
final class UnixEndpointTest {
  @TempDir Path folder;

  @Test
  void ctlBackupInspectProxyAndGatewayTakeASocket() throws Exception {
    String socket = "unix://" + folder.resolve("store.sock");
    String endpoints = "--endpoints=" + socket;
    String repository = "--repository=" + folder.resolve("backup");
    String proxied = "127.0.0.1:" + FreePorts.take();
    assertThat(Cli.run("backup", "snapshot", endpoints, repository).err())
        .contains(socket, "unreachable");

    ChildProcess store =
        Cli.start(
            folder.resolve("store.log"),
            "store",
            "--data-dir=" + folder.resolve("store"),
            "--listen-client-urls=" + socket,
            "--advertise-client-urls=" + socket);
    ChildProcess proxy =
        Cli.start(folder.resolve("proxy.log"), "proxy", endpoints, "--listen-addr=" + proxied);
    String forwarded = "127.0.0.1:" + FreePorts.take();
    ChildProcess gateway =
        Cli.start(
            folder.resolve("gateway.log"),
            "gateway",
            endpoints + ",unix://" + folder.resolve("absent.sock"),
            "--listen-addr=" + forwarded);
    try (store;
        proxy;
        gateway) {
      await()
          .atMost(Duration.ofMinutes(1))
          .until(
              () -> proxy.output().contains(proxied) && Files.exists(folder.resolve("store.sock")));
      ctl("put", "key", "through", "--endpoints=" + proxied, "--command-timeout=60s");

      assertThat(ctl("get", "key", endpoints)).contains("through");
      Cli.run("backup", "snapshot", endpoints, repository).succeeded();
      assertThat(Cli.run("backup", "get", "key", repository).succeeded().out()).contains("through");
      assertThat(Cli.run("inspect", endpoints).out()).contains("revision");

      await().atMost(Duration.ofMinutes(1)).until(() -> gateway.output().contains(forwarded));
      // The second connection goes to the absent socket first.
      assertThat(ctl("put", "key", "forwarded", "--endpoints=" + forwarded)).contains("OK");
      assertThat(ctl("get", "key", "--endpoints=" + forwarded)).contains("forwarded");
      assertThat(gateway.output()).contains("a member is unreachable", "absent.sock");
    }
  }

  private String ctl(String... arguments) throws IOException, InterruptedException {
    try (ChildProcess ctl =
        Cli.start(folder.resolve(arguments[0] + ".log"), Cli.words("ctl", arguments))) {
      assertThat(ctl.waitFor(90)).as(ctl.output()).isZero();
      return ctl.output();
    }
  }
}
