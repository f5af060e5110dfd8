package io.lodestone.console.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.api.KeyText;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ConsoleConfigFileTest {
  @TempDir Path folder;

  private ConsoleConfig read(String yaml) throws IOException {
    return new ConsoleConfigFile(
            Files.writeString(folder.resolve("agent.yaml"), yaml),
            Map.of("HOME", "/home/ada"),
            file -> {
              throw new InvalidConfigException("no migration", "none");
            })
        .read();
  }

  @Test
  void anAgentsFileIsEnoughAndStaysOnLoopback() throws IOException {
    ConsoleConfig config =
        read(
            """
            listen: :9379
            defaults: {repository: 'file:/backups'}
            clusters: {prod: {source: {endpoints: [a:2379]}, prefix: /app/}}
            """);

    assertThat(config.listen().getAddress().isLoopbackAddress()).isTrue();
    assertThat(config.login().isByLink()).isTrue();
    assertThat(config.auditLog())
        .hasToString("/home/ada/.local/state/lodestone/console-audit.jsonl");
    assertThat(config.clusters())
        .singleElement()
        .extracting(cluster -> KeyText.of(cluster.rootPrefix()))
        .isEqualTo("/app/");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {lisen: ':80'}                                        | unknown setting 'lisen'
          {trusted-proxies: [proxy.example.com]}                | not an IP address
          {trusted-proxies: [10.0.0.0/33]}                      | not an IP address
          {cert: a.pem}                                         | must be set together
          {url: 'https://example.com/console'}                  | under a path
          {url: 'https://me:hunter2@example.com'}               | is not a URL
          {users: {ada: {password-hash: hunter2}}}              | not a bcrypt hash
          {users: {ada: {password: hunter2}}}                   | password-hash
          {users: {ada: {role: admin}}}                         | viewer or operator
          {oidc: {issuer: 'http://id.example.com'}}             | needs TLS
          {oidc: {issuer: 'https://id', client-id: c}}          | no one would be able to log in
          {oidc: {issuer: 'https://id', viewers: dev}}          | send users back
          {oidc: {client-secret: hunter2}}                      | client-secret-file
          {clusters: {prdo: {replicas: [a]}}}                   | has no source
          {clusters: {a/b: {source: {endpoints: a}}}}           | is not a valid cluster name
          {clusters: {a: {source: {endpoints: a}, replica: b}}} | unknown setting 'replica'
          """)
  void aMistakeIsNamedWithoutAnySecret(String section, String message) {
    assertThatThrownBy(() -> read("console: " + section))
        .isInstanceOfSatisfying(
            InvalidConfigException.class,
            refusal ->
                assertThat(refusal.hint())
                    .contains("agent.yaml:1:", message)
                    .doesNotContain("hunter2"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          []                     | 10.0.0.7          | 192.0.2.1                        | 10.0.0.7
          [10.0.0.7]             | 10.0.0.8          | 192.0.2.1                        | 10.0.0.8
          [10.0.0.7]             | 10.0.0.7          | ''                               | 10.0.0.7
          [10.0.0.7]             | 10.0.0.7          | 192.0.2.9, 192.0.2.1             | 192.0.2.1
          [10.0.0.7]             | 10.0.0.7          | 192.0.2.9, unknown               | 10.0.0.7
          [10.0.0.0/23]          | 10.0.0.7          | 10.0.0.9, 10.0.2.1, 10.0.1.1     | 10.0.2.1
          [10.0.0.0/8]           | 10.0.0.7          | 192.0.2.1:4711                   | 192.0.2.1
          [0.0.0.0/0]            | [0:0:0:0:0:0:0:1] | 192.0.2.1                        | [0:0:0:0:0:0:0:1]
          ["::1", "fd00::/8"]    | [0:0:0:0:0:0:0:1] | [2001:db8::1]:4711, fd00::2      | 2001:db8::1
          """)
  void onlyTrustedProxiesNameTheClient(String trusted, String peer, String header, String client)
      throws IOException {
    TrustedProxies proxies = read("console: {trusted-proxies: " + trusted + "}").proxies();

    assertThat(proxies.client(peer, List.of(header))).isEqualTo(client);
  }
}
