package io.lodestone.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.cli.Cli;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.S3Product;
import io.lodestone.sandbox.S3Server;
import io.minio.credentials.AssumeRoleProvider;
import io.minio.credentials.Credentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands that only read a backup, with credentials of MinIO that allow nothing else. */
@Tag("slow")
@EnabledIf("hasMinio")
final class ReadOnlyAccessTest {
  private static final String ACCESS_KEY = "aws.accessKeyId";
  private static final String SECRET_KEY = "aws.secretAccessKey";
  private static final String TOKEN = "aws.sessionToken";
  private static final String POLICY =
      """
      {"Version": "2012-10-17", "Statement": [
        {"Effect": "Allow", "Action": ["s3:ListBucket", "s3:GetObject"], "Resource": "arn:aws:s3:::*"}]}
      """;

  @TempDir Path folder;
  private String repository;

  static boolean hasMinio() {
    return S3Product.installed().anyMatch(S3Product.MINIO::equals);
  }

  @AfterEach
  void forgetCredentials() {
    List.of(ACCESS_KEY, SECRET_KEY, TOKEN).forEach(System::clearProperty);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "&conditional-writes=false"})
  void readingCommandsSucceed(String ballots) throws Exception {
    try (S3Server server = S3Server.start(S3Product.MINIO, folder.resolve("s3"));
        EtcdCluster source =
            EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("source")).start()) {
      repository =
          "s3://"
              + server.bucket()
              + "/prod?region=us-east-1&endpoint="
              + server.endpoint()
              + ballots;
      String endpoints = " --endpoints " + source.endpoints().get(0);
      System.setProperty(ACCESS_KEY, server.accessKey());
      System.setProperty(SECRET_KEY, server.secretKey());
      for (String value : List.of("old", "new")) {
        source.etcdctl("put", "key", value);
        run("backup run --no-encryption --until-caught-up" + endpoints).succeeded();
      }
      allowOnlyReading(server);
      assertThat(run("backup run --until-caught-up" + endpoints).exitCode()).isNotZero();

      for (String command :
          List.of(
              "backup get key",
              "backup history key",
              "backup diff --from 2 --to 3",
              "backup list",
              "backup describe",
              "backup export --raw",
              "backup verify",
              "inspect backup" + endpoints,
              "restore plan --at 2",
              "restore keys key --at 2 --dry-run" + endpoints,
              "restore --output-file " + folder.resolve("newest.db"))) {
        assertThat(run(command).succeeded().err()).as(command).doesNotContain("warning");
      }
      assertThat(status(source).out()).contains("can be restored").doesNotContain("AccessDenied");
      assertThat(run("restore drill").succeeded().err())
          .contains("the drill has passed, but the backup's status will not show it");
      assertThat(run("recover --rehearse").out()).containsPattern("data +passed");
      assertThat(
              run("restore --at 2 --bump-revision auto --data-dir " + folder.resolve("earlier"))
                  .succeeded()
                  .err())
          .contains("cannot record the revision bump");
      Cli.run("backup", "copy", "--from", repository, "--to", folder.resolve("copy").toString())
          .succeeded();
    }
  }

  private Cli.Outcome status(EtcdCluster source) throws IOException {
    String settings =
        "clusters: {prod: {source: {endpoints: '"
            + source.endpoints().get(0)
            + "'}, repository: '"
            + repository
            + "'}}";
    return Cli.run(
        "status", "--config", Files.writeString(folder.resolve("agent.yaml"), settings).toString());
  }

  private static void allowOnlyReading(S3Server server) throws Exception {
    Credentials session =
        new AssumeRoleProvider(
                server.endpoint(),
                server.accessKey(),
                server.secretKey(),
                null,
                POLICY,
                "us-east-1",
                null,
                null,
                null,
                null)
            .fetch();
    System.setProperty(ACCESS_KEY, session.accessKey());
    System.setProperty(SECRET_KEY, session.secretKey());
    System.setProperty(TOKEN, session.sessionToken());
  }

  private Cli.Outcome run(String command) {
    return Cli.run(Cli.words(command, "--repository", repository));
  }
}
