package io.lodestone.backup.stores;

import static org.awaitility.Awaitility.await;

import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.tls.ReloadingTrustManager;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import javax.net.ssl.TrustManager;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ObjectLockRule;

/** Creates and configures buckets on a test's own server. */
final class BucketOwner implements AutoCloseable {
  static final ObjectStoreCredentials KEYS =
      new ObjectStoreCredentials("lodestone", "lodestone-secret");

  private final String options;
  private static final Path GUIDE = Path.of("../docs/guides/storage.md");

  private final S3Client s3;

  BucketOwner(String endpoint, Path caFile) {
    options = "?region=us-east-1&endpoint=" + endpoint + "&cacert=" + caFile;
    s3 =
        S3Client.builder()
            .httpClientBuilder(
                Apache5HttpClient.builder()
                    .tlsTrustManagersProvider(
                        () -> new TrustManager[] {new ReloadingTrustManager(caFile)}))
            .endpointOverride(URI.create(endpoint))
            .forcePathStyle(true)
            .region(Region.US_EAST_1)
            .credentialsProvider(
                () -> AwsBasicCredentials.create(KEYS.accessKey(), KEYS.secretKey()))
            .build();
    await().atMost(Duration.ofMinutes(3)).ignoreExceptions().untilAsserted(s3::listBuckets);
  }

  String address(String bucket) {
    return "s3://" + bucket + "/prod" + options;
  }

  String createBucket() {
    String bucket = "plain-" + UUID.randomUUID();
    s3.createBucket(r -> r.bucket(bucket));
    return bucket;
  }

  String createLockedBucket() {
    String bucket = "locked-" + UUID.randomUUID();
    s3.createBucket(r -> r.bucket(bucket).objectLockEnabledForBucket(true));
    ObjectLockRule rule =
        ObjectLockRule.builder().defaultRetention(kept -> kept.mode("COMPLIANCE").days(1)).build();
    s3.putObjectLockConfiguration(
        r ->
            r.bucket(bucket)
                .objectLockConfiguration(lock -> lock.objectLockEnabled("Enabled").rule(rule)));
    return bucket;
  }

  void setVersioning(String bucket, String status) {
    s3.putBucketVersioning(r -> r.bucket(bucket).versioningConfiguration(c -> c.status(status)));
  }

  /** Grants a user the policy that the storage guide gives for an agent. */
  void grantLeastPermissions(String bucket, String user) throws IOException {
    grant(bucket, user, Files.readString(GUIDE));
  }

  /** Grants that policy without the permissions that only the bucket check needs. */
  void grantObjectPermissions(String bucket, String user) throws IOException {
    grant(
        bucket,
        user,
        Files.readString(GUIDE).replaceAll(", \"s3:\\w*(Version|Lock|Retention)\\w*\"", ""));
  }

  private void grant(String bucket, String user, String guide) {
    String policy =
        guide
            .split("```json", 2)[1]
            .split("```", 2)[0]
            .replace(":::backups", ":::" + bucket)
            .replace(
                "\"Effect\"",
                "\"Principal\": {\"AWS\": [\"arn:aws:iam:::user/" + user + "\"]}, \"Effect\"");
    s3.putBucketPolicy(r -> r.bucket(bucket).policy(policy.strip()));
  }

  @Override
  public void close() {
    s3.close();
  }
}
