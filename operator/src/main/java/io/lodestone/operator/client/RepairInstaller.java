package io.lodestone.operator.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.lodestone.api.LodestoneException;
import io.lodestone.operator.access.EtcdContainer;
import io.lodestone.operator.access.MemberPods;
import io.lodestone.operator.access.PodProblems;
import io.lodestone.operator.access.StartScript;
import io.lodestone.operator.crd.ClusterResource;
import io.lodestone.operator.crd.RepositorySpec;
import io.lodestone.operator.repair.RepairContainer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Adds the {@link RepairContainer} to a StatefulSet, and waits until all pods have restarted with
 * it.
 */
record RepairInstaller(StatefulSetClient client) {

  private static final String UNKNOWN_IMAGE = "LODESTONE_IMAGE";
  private static final Duration TIMEOUT_PER_POD = Duration.ofMinutes(5);

  /** Returns what to add to the pods. Fails with a hint if they cannot take it. */
  PodSpec plan(RepositorySpec repository) {
    StatefulSet set = client.statefulSet();
    Optional<ClusterResource> cluster = client.find(ClusterResource.class, client.clusterName());
    Optional<String> image = cluster.flatMap(one -> one.getStatus().workerImage);
    if (image.isEmpty()) {
      client.say("replace " + UNKNOWN_IMAGE + " with the operator's image");
    }
    EtcdContainer etcd = EtcdContainer.of(client.api(), set);
    cluster
        .flatMap(one -> one.getSpec().statefulSet())
        .ifPresent(spec -> new StartScript(new MemberPods(set, spec, etcd)).requireSafeStop());
    etcd.unknownScript()
        .ifPresent(
            script ->
                client.say(
                    "warning: etcd is started by " + script + ", which the repair does not know"));
    return new RepairContainer(client.api(), set, etcd, cluster, repository)
        .podSpec(image.orElse(UNKNOWN_IMAGE));
  }

  /** Returns a StatefulSet with only the fields to add. */
  ObjectNode patch(RepositorySpec repository) {
    ObjectNode manifest =
        Manifests.of(StatefulSet.class, client.name().namespace(), client.name().name());
    Manifests.spec(manifest).putObject("template").set("spec", Manifests.tree(plan(repository)));
    return manifest;
  }

  void install(PodSpec addition) throws InterruptedException {
    StatefulSet set = client.statefulSet();
    if (!set.getSpec().getReplicas().equals(set.getStatus().getReadyReplicas())) {
      throw new LodestoneException(
          "automatic repair was not added, since some pods are not ready, and a restart could cost the quorum",
          "the backup runs. Run this again once all pods are ready");
    }
    RepairContainer.apply(client.api(), set, addition);
    if (!"Parallel".equals(set.getSpec().getPodManagementPolicy())) {
      client.say(
          "warning: without podManagementPolicy: Parallel, a damaged pod keeps the later ones from starting after a full stop");
    }
    if ("OnDelete".equals(set.getSpec().getUpdateStrategy().getType())) {
      client.say("added automatic repair; each pod gets it when you delete that pod");
    } else {
      client.say("added automatic repair; waiting for the pods to restart");
      awaitRollout(TIMEOUT_PER_POD.multipliedBy(set.getSpec().getReplicas()));
    }
  }

  private void awaitRollout(Duration timeout) throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (!RepairContainer.isRolledOut(client.statefulSet())) {
      if (System.nanoTime() - deadline > 0) {
        throw new LodestoneException(
            "the pods have not all restarted with automatic repair"
                + PodProblems.first(client.pods()).map(problem -> ": " + problem).orElse(""),
            "'kubectl logs POD -c repair' says why. To take it back, run 'kubectl rollout undo statefulset/"
                + client.name().name()
                + " -n "
                + client.name().namespace()
                + "', and delete that pod");
      }
      TimeUnit.SECONDS.sleep(1);
    }
  }
}
