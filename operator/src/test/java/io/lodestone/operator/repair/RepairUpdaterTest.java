package io.lodestone.operator.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.lodestone.operator.access.MemberPods;
import io.lodestone.operator.crd.Assessment;
import io.lodestone.operator.crd.BackupResource;
import io.lodestone.operator.crd.ClusterResource;
import io.lodestone.operator.crd.EtcdClusterSpec.StatefulSetMembers;
import io.lodestone.operator.crd.EtcdClusterStatus.MemberEntry;
import io.lodestone.operator.crd.ResourceJson;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * The cases in which the pods must not restart. There is no client, so any request fails the test.
 */
final class RepairUpdaterTest {
  private final StatefulSet set =
      new KubernetesSerialization()
          .unmarshal(
              """
      metadata: {name: kv, namespace: shop, generation: 2, managedFields: [{manager: lodestone-repair}]}
      spec: {replicas: 1, template: {spec: {containers: [{name: etcd, command: [etcd, --data-dir=/data]}]}}}
      status: {observedGeneration: 2, readyReplicas: 1, updatedReplicas: 1}
      """,
              StatefulSet.class);
  private final PodSpec pod = set.getSpec().getTemplate().getSpec();
  private final Container etcd = pod.getContainers().get(0);
  private final ClusterResource cluster = new ClusterResource();

  @BeforeEach
  void addRepairToHealthyCluster() throws IOException {
    pod.setInitContainers(
        new RepairContainer(
                null,
                set,
                pods().etcd(),
                Optional.empty(),
                backup("s3://main").getSpec().repository())
            .podSpec("image")
            .getInitContainers());
    cluster.setReady(Assessment.yes("Healthy", "all members answer"));
    cluster.getStatus().members = List.of(new MemberEntry("kv-0", "1", false, true, List.of()));
  }

  @Test
  void ignoresSettingsThatNoRepairReads() throws IOException {
    etcd.getCommand().add("--log-level=debug");
    assertThat(update("s3://main").map(Assessment::reason)).contains("SameSettings");
  }

  @Test
  void ignoresContainerOfAnotherBackup() throws IOException {
    etcd.getCommand().add("--name=other");
    assertThat(update("s3://second")).isEmpty();
  }

  @Test
  void waitsForRollout() throws IOException {
    set.getStatus().setUpdatedReplicas(0);
    assertOutdated("UpdatePending");
  }

  @Test
  void waitsForHealthyCluster() throws IOException {
    cluster.setReady(Assessment.no("Alarm", "the cluster is fenced"));
    assertOutdated("UpdatePending");
  }

  @Test
  void onlyWarnsOfContainerFromUsersManifest() throws IOException {
    set.getMetadata().getManagedFields().clear();
    assertOutdated("RepairOutdated");
  }

  private void assertOutdated(String reason) throws IOException {
    etcd.getCommand().add("--initial-cluster-token=hidden");
    Assessment found = update("s3://main").orElseThrow();
    assertThat(found.reason()).isEqualTo(reason);
    assertThat(found.message()).contains("initial-cluster-token").doesNotContain("hidden");
  }

  private Optional<Assessment> update(String address) throws IOException {
    return new RepairUpdater(null, cluster, pods()).update(backup(address));
  }

  private MemberPods pods() {
    return MemberPods.of(
        null,
        set,
        new StatefulSetMembers("kv", 2379, StatefulSetMembers.DEFAULT_PEER_URL, Optional.empty()));
  }

  private static BackupResource backup(String address) throws IOException {
    return ResourceJson.mapper()
        .readValue(
            "{\"spec\": {\"repository\": {\"address\": \"" + address + "\"}}}",
            BackupResource.class);
  }
}
