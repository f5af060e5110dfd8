package io.lodestone.backup.stores;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lodestone.client.EtcdConnection;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.objects.BucketReport;
import io.lodestone.repository.objects.BucketReport.Feature;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.objects.TagForm;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupAudit;
import io.lodestone.repository.verdict.BackupVerdict;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.testkit.CephServer;
import io.lodestone.testkit.CertificateAuthority;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
@Tag("ci")
@EnabledIf("io.lodestone.testkit.CephServer#isInstalled")
@ParameterizedClass(name = "{0}")
@ValueSource(strings = {"http", "https"})
final class CephTest extends VersionedBucketSuite {
  private static CertificateAuthority authority;
  private static CephServer server;

  @Parameter String scheme;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    authority = CertificateAuthority.named("test", directory);
    server = CephServer.start(directory, authority.issueRsa("server"));
    server.addUser(BucketOwner.KEYS.accessKey(), BucketOwner.KEYS.secretKey());
    server.addUser("agent", "agent-secret");
  }

  @BeforeParameterizedClassInvocation
  static void useScheme(String scheme) {
    connectTo(server.endpoint(scheme), authority);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Override
  String versionedOptions() {
    return "&conditional-writes=false";
  }

  @Test
  void namesWhatLeastPermissionsCannotCheck() throws Exception {
    String bucket = owner.createLockedBucket();
    try (ObjectStore store = openAsAgent(bucket, versionedOptions())) {
      owner.grantObjectPermissions(bucket, "agent");
      BucketReport report = store.checkBucket().orElseThrow();

      assertThat(report.faults()).isEmpty();
      assertThat(report.passed()).contains(Feature.LISTINGS, Feature.DELETION);
      assertThat(String.join("\n", report.remarks()))
          .contains("not checked: old versions", "not checked: object lock");
    }
  }

  @Test
  void reportsLostConditionsAfterVersioningIsEnabled() throws Exception {
    String bucket = owner.createBucket();
    try (EtcdCluster etcd = startEtcd();
        EtcdConnection cluster = connect(etcd);
        Repository repository = Repository.openOrCreate(openAsAgent(bucket, ""))) {
      Lineage lineage = backup(cluster, repository).snapshot().run().lineage();
      assertThat(new BackupAudit(repository, lineage, Clock.systemUTC()).pollBucket()).isFalse();

      owner.setVersioning(bucket, "Enabled");

      assertThat(new BackupAudit(repository, lineage, Clock.systemUTC()).pollBucket()).isTrue();
      BackupVerdict.Finding problem =
          BackupVerdict.read(repository, lineage).problem().orElseThrow();
      assertThat(problem.kind()).isEqualTo(BackupVerdict.Kind.BUCKET_UNSAFE);
      assertThat(problem.hint()).contains("conditional-writes=false");
      try (Repository corrected =
          Repository.openOrCreate(openAsAgent(bucket, versionedOptions()))) {
        backup(cluster, corrected).snapshot().run();
        assertThat(BackupVerdict.read(corrected, lineage).problem()).isEmpty();
      }
    }
  }

  @Test
  void findsWorkingFormOfIfMatch() throws Exception {
    try (ObjectStore store = open(address())) {
      store.overwrite("note", ByteString.copyFromUtf8("content"));

      assertThat(TagForm.probe(store, "note")).hasValue(TagForm.UNQUOTED);
    }
  }

  private static ObjectStore openAsAgent(String bucket, String options) throws IOException {
    owner.grantLeastPermissions(bucket, "agent");
    return ObjectStores.open(
        owner.address(bucket) + options, new ObjectStoreCredentials("agent", "agent-secret"));
  }
}
