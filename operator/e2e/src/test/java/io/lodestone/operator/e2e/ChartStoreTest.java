package io.lodestone.operator.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.TlsOptions;
import io.lodestone.operator.crd.BackupResource;
import io.lodestone.operator.crd.ClusterResource;
import io.lodestone.operator.crd.EtcdClusterStatus;
import io.lodestone.operator.crd.ReplicaResource;
import io.lodestone.operator.crd.RestoreResource;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The chart's {@code lodestone store}, with a client that writes through its Service. */
@OnNode
@Tag("slow")
final class ChartStoreTest {
  private static final String STORE = "db-store";
  private static final String PODS = "app.kubernetes.io/component=store";

  private static void install(TestNamespace here, int members, String... more) {
    here.putCredentials();
    here.install(
        "db",
        Stream.concat(
                Stream.of(
                    "operator.enabled=false",
                    "store.enabled=true",
                    "store.members=" + members,
                    "store.backup.repository.address=" + here.repository("db"),
                    "store.backup.accept={lost-encryption}",
                    "store.backup.repository.credentialsSecret=backups"),
                Stream.of(more))
            .toArray(String[]::new));
  }

  @CanIgnoreReturnValue
  private static EtcdClusterStatus scale(TestNamespace here, int members, String... more) {
    install(here, members, more);
    EtcdClusterStatus status =
        here.awaitReason(ClusterResource.class, STORE, "Healthy").getStatus();
    assertThat(status.members)
        .hasSize(members)
        .allMatch(member -> member.ready() && !member.learner());
    here.awaitRollout("statefulset/" + STORE);
    return status;
  }

  private static void assertWhole(TestNamespace here, SteadyWriter writer) {
    try (EtcdConnection members = here.connectToPods(PODS)) {
      writer.assertNothingLostIn(members);
      long revision = members.revision();
      int unused = SteadyWriter.hash(members, revision);
      here.awaitDurable(STORE, revision);
    }
  }

  @Test
  void itGrowsIsRestartedWithoutAFailedWriteAndReplacesALostVolume(TestNamespace here) {
    scale(here, 1);
    try (EtcdConnection store = here.connectToService(STORE);
        SteadyWriter writer = SteadyWriter.start(store)) {
      String first = scale(here, 3).members.get(0).id();
      List<String> failedBefore = writer.failures();

      for (int round = LongForm.ENABLED ? 3 : 1; round > 0; round--) {
        here.kubectl("rollout", "restart", "statefulset/" + STORE);
        here.awaitRollout("statefulset/" + STORE);
      }
      writer.awaitWrites();
      assertThat(writer.failures()).isEqualTo(failedBefore);

      here.kubectl("delete", "pvc/data-db-store-0", "pod/db-store-0", "--wait=false");
      here.awaitThat(
          ClusterResource.class,
          STORE,
          found ->
              found.getStatus().members.stream()
                      .filter(
                          member ->
                              member.ready() && !member.learner() && !member.id().equals(first))
                      .count()
                  == 3);
      assertWhole(here, writer);
    }
  }

  @Test
  @LongForm
  void itScalesFromOneToFiveAndBack(TestNamespace here) {
    scale(here, 1);
    try (EtcdConnection store = here.connectToService(STORE);
        SteadyWriter writer = SteadyWriter.start(store)) {
      for (int members : List.of(3, 5, 3, 1, 3)) {
        scale(here, members);
        System.out.println(
            members
                + " members: the client waited "
                + writer.awaitWrites().toMillis()
                + " ms; failed so far: "
                + writer.failures());
        assertWhole(here, writer);
        assertThat(here.kubectl("get", "pvc", "--output=name").lines()).hasSize(members);
      }
    }
  }

  @Test
  @LongForm
  void itOutlastsItsReleaseAndComesBackFromItsBackup(TestNamespace here) {
    scale(here, 3);
    try (EtcdConnection store = here.connectToService(STORE);
        SteadyWriter writer = SteadyWriter.start(store)) {
      writer.stop();
      here.node().helm("uninstall", "db", "--namespace=" + here.name());
      here.kubectl("delete", "pvc/data-db-store-0");
      scale(here, 3);
      assertWhole(here, writer);

      here.kubectl("delete", "pvc,pods", "--selector=" + PODS, "--wait=false");
      here.awaitReason(ClusterResource.class, STORE, "QuorumLost");
      install(here, 0);
      here.kubectl("delete", "pvc", "--selector=" + PODS);
      here.declare("EtcdRestore", "all", "cluster: db-store, backup: db-store, volumes: {}");
      here.awaitReason(RestoreResource.class, "all", "AwaitingMembers");
      assertThat(scale(here, 3).revision.orElseThrow()).isGreaterThan(1_000_000);
      assertThat(
              here.awaitReason(RestoreResource.class, "all", "Completed").getStatus().hashKvEqual)
          .contains(true);
      try (EtcdConnection members = here.connectToPods(PODS)) {
        writer.assertNothingLostIn(members);
      }
    }
  }

  @Test
  @LongForm
  void oneRestoreBringsItBackWhenMostVolumesAreLost(TestNamespace here) {
    scale(here, 3);
    try (EtcdConnection store = here.connectToService(STORE);
        SteadyWriter writer = SteadyWriter.start(store)) {
      writer.stop();
      here.awaitDurable(STORE, store.revision());
      here.kubectl(
          "delete",
          "pvc/data-db-store-0",
          "pvc/data-db-store-1",
          "pod/db-store-0",
          "pod/db-store-1",
          "--wait=false");
      here.awaitReason(ClusterResource.class, STORE, "QuorumLost");

      here.declare(
          "EtcdRestore", "all", "cluster: db-store, backup: db-store, volumes: {replace: ifLost}");

      assertThat(
              here.awaitReason(RestoreResource.class, "all", "Completed").getStatus().hashKvEqual)
          .contains(true);
      scale(here, 3);
      assertWhole(here, writer);
    }
  }

  @Test
  @LongForm
  void membersBackupAndReplicaSpeakTls(TestNamespace here, @TempDir Path folder) {
    Path key = folder.resolve("key");
    Path certificate = folder.resolve("certificate");
    KubernetesNode.run(
        List.of(
            "openssl",
            "req",
            "-x509",
            "-newkey",
            "rsa:2048",
            "-nodes",
            "-subj",
            "/CN=root",
            "-keyout",
            key.toString(),
            "-out",
            certificate.toString(),
            "-addext",
            "subjectAltName=DNS:*.db-store-members."
                + here.name()
                + ".svc,DNS:copy-replica."
                + here.name()
                + ".svc"));
    here.kubectl(
        "create",
        "secret",
        "generic",
        "tls",
        "--from-file=tls.key=" + key,
        "--from-file=tls.crt=" + certificate,
        "--from-file=ca.crt=" + certificate);

    scale(here, 3, "store.tlsSecret=tls");
    here.awaitReason(BackupResource.class, STORE, "Writing");
    here.declare("EtcdReplica", "copy", "cluster: db-store");
    assertThat(
            TestNamespace.message(here.awaitReason(ReplicaResource.class, "copy", "InvalidSpec")))
        .contains("tlsSecret");
    here.change(ReplicaResource.class, "copy", "tlsSecret: tls");
    here.awaitReason(ReplicaResource.class, "copy", "Serving");

    ClientOptions anonymous =
        ClientOptions.of(
                "https://"
                    + here.pods("lodestone.io/etcdreplica").get(0).getStatus().getPodIP()
                    + ":2379")
            .withTls(
                TlsOptions.trusting(certificate)
                    .withServerName("copy-replica." + here.name() + ".svc"));
    try (EtcdConnection stranger = EtcdConnection.open(anonymous);
        EtcdConnection client =
            EtcdConnection.open(
                anonymous.withTls(anonymous.tls().withClientCertificate(certificate, key)))) {
      assertThat(client.revision()).isPositive();
      assertThatThrownBy(stranger::revision).isInstanceOf(LodestoneException.class);
    }
  }

  @Test
  @LongForm
  void aDelayedStandbyIsRolledForwardAndPromotedOnceItsClusterIsGone(TestNamespace here) {
    scale(here, 1);
    long wanted;
    try (EtcdConnection store = here.connectToService(STORE);
        SteadyWriter writer = SteadyWriter.start(store)) {
      here.awaitDurable(STORE, store.revision());
      here.declare(
          "EtcdReplica",
          "late",
          "cluster: db-store, standby: {delay: 1h, repository: {credentialsSecret: backups, address: '"
              + here.repository("db")
              + "'}}");
      here.awaitReason(ReplicaResource.class, "late", "Serving");
      wanted = store.revision();
      writer.awaitWrites();
      writer.stop();
      here.awaitDurable(STORE, store.revision());
    }

    here.change(
        ReplicaResource.class,
        "late",
        "standby: {rollForwardTo: '" + wanted + "'}, promote: {bumpRevision: 0}");
    assertThat(TestNamespace.message(here.awaitReason(ReplicaResource.class, "late", "Refused")))
        .contains("the source answers");
    here.kubectl("delete", "statefulset/" + STORE);

    assertThat(
            here.awaitReason(ReplicaResource.class, "late", "Promoted")
                .getStatus()
                .promotedAtRevision)
        .contains(wanted);
    here.kubectl("delete", "pod/late-replica-0");
    here.awaitRollout("statefulset/late-replica");
    try (EtcdConnection promoted = here.connectToPods("lodestone.io/etcdreplica")) {
      PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("after")).build();
      assertThat(promoted.write(KVGrpc.getPutMethod(), put).getHeader().getRevision())
          .isEqualTo(wanted + 1);
    }
  }
}
