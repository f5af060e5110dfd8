package io.lodestone.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lodestone.cli.Cli;
import io.lodestone.cli.Restored;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.S3Product;
import io.lodestone.sandbox.S3Server;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ObjectVersion;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** All objects of a locked bucket are overwritten and deleted, with the agent's own credentials. */
@Tag("slow")
@EnabledIf("hasMinio")
final class AttackedBucketTest {
  private static final String BUCKET = "locked";
  private static final String ACCESS_KEY = "aws.accessKeyId";
  private static final String SECRET_KEY = "aws.secretAccessKey";

  @TempDir Path folder;

  private S3Server server;
  private S3Client s3;
  private String repository;

  static boolean hasMinio() {
    return S3Product.installed().anyMatch(S3Product.MINIO::equals);
  }

  @BeforeEach
  void makeLockedBucket() throws Exception {
    server = S3Server.start(S3Product.MINIO, Files.createDirectory(folder.resolve("s3")));
    System.setProperty(ACCESS_KEY, server.accessKey());
    System.setProperty(SECRET_KEY, server.secretKey());
    repository = "s3://" + BUCKET + "/prod?region=us-east-1&endpoint=" + server.endpoint();
    s3 =
        S3Client.builder()
            .endpointOverride(URI.create(server.endpoint()))
            .forcePathStyle(true)
            .region(Region.US_EAST_1)
            .credentialsProvider(
                () -> AwsBasicCredentials.create(server.accessKey(), server.secretKey()))
            .build();
    s3.createBucket(r -> r.bucket(BUCKET).objectLockEnabledForBucket(true));
    s3.putObjectLockConfiguration(
        r ->
            r.bucket(BUCKET)
                .objectLockConfiguration(
                    lock ->
                        lock.objectLockEnabled("Enabled")
                            .rule(
                                rule ->
                                    rule.defaultRetention(
                                        kept -> kept.mode("COMPLIANCE").days(1)))));
  }

  @AfterEach
  void stop() {
    System.clearProperty(ACCESS_KEY);
    System.clearProperty(SECRET_KEY);
    server.close();
    s3.close();
  }

  @Test
  void theRestoreAsOfTheTimeBeforeEqualsTheSource() throws Exception {
    EtcdRelease release = EtcdRelease.of("3.5");
    try (EtcdCluster source = EtcdCluster.of(release, folder.resolve("source")).start()) {
      String endpoint = source.endpoints().get(0);
      for (String key : List.of("in-the-base", "in-the-log")) {
        source.etcdctl("put", key, "value");
        run("backup run --no-encryption --until-caught-up --endpoints " + endpoint).succeeded();
      }
      assertThat(run("inspect backup --endpoints " + endpoint).out())
          .contains("versions are on; object lock is on (compliance, 1 day)");
      String before = Instant.now().toString();
      overwriteAndDeleteEverything();

      assertThat(run("backup get in-the-log").exitCode()).isNotZero();
      String asOf = " --repository-as-of " + before;
      run("backup verify" + asOf).succeeded();
      assertThat(run("backup get in-the-log" + asOf).succeeded().out()).contains("value");
      try (Restored restored =
          Restored.start(
              release,
              folder.resolve("restored"),
              "--repository",
              repository,
              "--repository-as-of",
              before)) {
        assertThat(keys(restored.cluster())).hasSize(2).isEqualTo(keys(source));
      }
      String copy = folder.resolve("copy").toString();
      Cli.report(
          "backup", "copy", "--from", repository, "--repository-as-of", before, "--to", copy);
      Cli.report("backup", "verify", "--repository", copy);
    }
  }

  /** Every second object stays overwritten; the others lie under a delete marker too. */
  private void overwriteAndDeleteEverything() {
    List<ObjectVersion> versions = s3.listObjectVersions(r -> r.bucket(BUCKET)).versions();
    assertThat(versions).hasSizeGreaterThan(4);
    for (int i = 0; i < versions.size(); i++) {
      ObjectVersion old = versions.get(i);
      assertThatThrownBy(
              () ->
                  s3.deleteObject(r -> r.bucket(BUCKET).key(old.key()).versionId(old.versionId())))
          .isInstanceOf(S3Exception.class);
      s3.deleteObject(r -> r.bucket(BUCKET).key(old.key()));
      s3.putObject(r -> r.bucket(BUCKET).key(old.key()), RequestBody.fromString("overwritten"));
      if (i % 2 == 0) {
        s3.deleteObject(r -> r.bucket(BUCKET).key(old.key()));
      }
    }
  }

  private Cli.Outcome run(String command) {
    return Cli.run(Cli.words(command, "--repository", repository));
  }

  /** With their revisions and versions. */
  private static JsonNode keys(EtcdCluster cluster) throws Exception {
    return new ObjectMapper()
        .readTree(cluster.etcdctl("get", "", "--prefix", "-w", "json"))
        .path("kvs");
  }
}
