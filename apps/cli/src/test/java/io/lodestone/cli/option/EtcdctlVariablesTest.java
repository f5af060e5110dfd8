package io.lodestone.cli.option;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.client.ClientOptions;
import io.lodestone.client.Credentials;
import io.lodestone.client.Endpoint;
import io.lodestone.client.TlsOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** What the commands other than {@code ctl} make of etcdctl's variables. Nothing connects. */
final class EtcdctlVariablesTest {
  @TempDir Path folder;

  private Map<String, String> environment;

  @BeforeEach
  void exportAll() throws IOException {
    String file = Files.createFile(folder.resolve("some.pem")).toString();
    environment =
        new HashMap<>(
            Map.of(
                "ETCDCTL_ENDPOINTS",
                "a:1, b:2",
                "ETCDCTL_CACERT",
                file,
                "ETCDCTL_CERT",
                file,
                "ETCDCTL_KEY",
                file,
                "ETCDCTL_USER",
                "ann",
                "ETCDCTL_PASSWORD",
                "pass",
                "ETCDCTL_COMMAND_TIMEOUT",
                "1m",
                "ETCDCTL_DIAL_TIMEOUT",
                "1ms",
                "ETCDCTL_WRITE_OUT",
                "json"));
  }

  private ClientOptions read(String... arguments) {
    ClusterOptions options = new ClusterOptions();
    CommandLine line = new CommandLine(options);
    Converters.register(line, new PrintWriter(Writer.nullWriter()));
    line.parseArgs(arguments);
    return new ClusterChoice(options.given(), Optional.empty(), environment).toClientOptions();
  }

  @Test
  void variablesStandInForAllOptions() {
    Path file = folder.resolve("some.pem");
    assertThat(read())
        .isEqualTo(
            ClientOptions.of("https://a:1", "https://b:2")
                .withTls(TlsOptions.trusting(file).withClientCertificate(file, file))
                .withUser("ann", "pass")
                .withTimeouts(Duration.ofSeconds(5), Duration.ofMinutes(1)));
  }

  @Test
  void optionsWinWithoutAConflict() {
    ClientOptions options =
        read(
            "--endpoints=https://b:2",
            "--cacert=mine.pem",
            "--user=bob:own",
            "--command-timeout=2");
    assertThat(options.endpoints()).containsExactly(Endpoint.parse("https://b:2"));
    assertThat(options.tls().caFile()).contains(Path.of("mine.pem"));
    assertThat(options.tls().certificateFile()).isPresent();
    assertThat(options.credentials()).contains(new Credentials("bob", "own"));
    assertThat(options.callTimeout()).hasSeconds(2);
  }

  @Test
  void anotherClusterGetsNeitherLoginNorCertificates() {
    assertThat(read("--endpoints=https://c:3")).isEqualTo(ClientOptions.of("https://c:3"));
  }

  @Test
  void anAddressOfTheCommandLineDoesNotGetTlsFromVariables() {
    environment.remove("ETCDCTL_ENDPOINTS");
    assertThat(read("--endpoints=c:3").endpoints()).containsExactly(Endpoint.parse("http://c:3"));
    assertThat(read("--endpoints=c:3").tls()).isEqualTo(TlsOptions.ofPlatform());
  }

  @Test
  void aCertificateOrACaOfTheCommandLineIsNotUndermined() {
    environment.put("ETCDCTL_INSECURE_SKIP_TLS_VERIFY", "true");
    assertThat(read().tls().insecureSkipVerify()).isTrue();
    assertThat(read("--cacert=mine.pem").tls().insecureSkipVerify()).isFalse();
    assertThat(read("--cert=c.pem", "--key=k.pem").credentials()).isEmpty();
  }

  @Test
  void variablesThatCannotBeUsedAreIgnored() {
    environment =
        Map.of(
            "ETCDCTL_USER",
            "ann",
            "ETCDCTL_CERT",
            folder.resolve("some.pem").toString(),
            "ETCDCTL_CACERT",
            folder.resolve("missing").toString(),
            "ETCDCTL_COMMAND_TIMEOUT",
            "soon",
            "ETCDCTL_API",
            "2");
    assertThat(read("--endpoints=https://c:3")).isEqualTo(ClientOptions.of("https://c:3"));
  }
}
