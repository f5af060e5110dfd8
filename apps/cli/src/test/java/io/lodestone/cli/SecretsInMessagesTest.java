package io.lodestone.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Secrets that somebody has typed where they do not belong: no message repeats them. */
final class SecretsInMessagesTest {
  private static final String SECRET = "hunter2";

  @ParameterizedTest
  @ValueSource(
      strings = {
        "backup describe --repository minio://KEY:hunter2@127.0.0.1:1/bucket",
        "backup describe --repository minio://KEY:hunter2/bucket",
        "backup describe --repository minio://KEY:hun/hunter2@host/bucket",
        "backup describe --repository minio:/KEY:hunter2@host/bucket",
        "backup describe --repository KEY:hunter2@host/bucket",
        "backup describe --repository MinIO://KEY:hunter2@host/bucket",
        "backup describe --repository s3://KEY:hunter2@bucket/prefix",
        "backup describe --repository s3://KEY%3Ahunter2%40bucket/prefix",
        "backup describe --repository s3://bucket?endpoint=https://KEY:hunter2@host",
        "backup describe --repository s3://bucket?secret-key=hunter2",
        "backup describe --repository https://KEY:hunter2@host/bucket",
        "backup describe minio://KEY:hunter2@host/bucket --repository a",
        "backup describe --secret-key=hunter2 --repository a",
        "backup describe --repository a --password hunter2",
        "backup snapshot --repository a --endpoints http://root:hunter2@127.0.0.1:1",
        "backup snapshot --repository a --endpoints root:hunter2@127.0.0.1:1",
        "backup snapshot --repository a --endpoints root:hunter2",
        "backup describe --repository a --keyset {\"hunter2\":1}"
      })
  void areNotRepeated(String line) {
    Cli.Outcome outcome = Cli.run(line.split(" "));
    assertThat(outcome.exitCode()).isNotZero();
    assertThat(outcome.err()).startsWith("error: ").doesNotContain(SECRET);
    assertThat(outcome.out()).doesNotContain(SECRET);
  }
}
