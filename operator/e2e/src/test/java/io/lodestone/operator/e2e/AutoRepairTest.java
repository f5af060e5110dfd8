package io.lodestone.operator.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.readiness.Readiness;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.client.EtcdConnection;
import io.lodestone.revisions.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Stock etcd in a StatefulSet, with the init container of the manual's example. */
@OnNode
@Tag("slow")
@Tag("ci")
final class AutoRepairTest {
  @Test
  void restoresOnlyMember(TestNamespace here) throws IOException {
    SteadyWriter written = declareBackedUp(here, 1);
    Path data = LostClusterTest.dataOf(here, "etcd-0");

    stopLast(here, 1);
    assertThat(startLast(here, 1)).contains("passed the full check");

    stopLast(here, 1);
    DurableFiles.deleteTree(data);
    assertThat(startLast(here, 1)).contains("of the backup", "continues at 2000000000");
    assertServes(here, "etcd-0", written);
    here.awaitDurable("etcd", 2_000_000_000L);

    stopLast(here, 1);
    Files.write(data.resolve("member/snap/db"), new byte[8192], StandardOpenOption.WRITE);
    assertThat(startLast(here, 1)).contains("continues at 4000000000", "Its old data are in");
    assertServes(here, "etcd-0", written);
  }

  @Test
  void rejoinsMemberThatLostItsVolume(TestNamespace here) throws IOException {
    SteadyWriter written = declareBackedUp(here, 3);

    stopLast(here, 3);
    here.kubectl("delete", "pvc/data-etcd-2");
    assertThat(startLast(here, 3)).contains("has rejoined");
    assertServes(here, "etcd-2", written);
    try (EtcdConnection etcd = here.connectToPods("app=etcd")) {
      assertThat(etcd.memberList()).hasSize(3).noneMatch(Member::getIsLearner);
    }
  }

  /** The members have the init container from their first start, before there is a repository. */
  private static SteadyWriter declareBackedUp(TestNamespace here, int members) {
    here.putCredentials();
    here.declareEtcd("etcd", members, 0);
    String first = "etcd-0=http://etcd-0.etcd.default.svc:2380";
    String patch =
        TestNamespace.read(KubernetesNode.PROJECT.resolve("docs/examples/auto-repair.yaml"))
            .replace(
                first,
                IntStream.range(0, members)
                    .mapToObj(n -> first.replace("-0", "-" + n))
                    .collect(Collectors.joining(",")))
            .replace(".default.", "." + here.name() + ".")
            .replaceFirst("image: .*", "image: " + KubernetesNode.IMAGE)
            .replaceFirst(
                "( +)env:\n", "$0$1  - {name: AWS_EC2_METADATA_DISABLED, value: 'true'}\n")
            .replaceFirst("s3://[^']*", here.repository("etcd"));
    here.kubectl("patch", "statefulset/etcd", "--patch=" + patch);
    assertThat(startLast(here, members)).contains("first-start");
    here.declareBackup("etcd", "etcd");
    try (EtcdConnection etcd = here.connect("etcd");
        SteadyWriter writer = SteadyWriter.start(etcd)) {
      writer.stop();
      here.awaitDurable("etcd", etcd.revision());
      return writer;
    }
  }

  private static void stopLast(TestNamespace here, int members) {
    here.change(StatefulSet.class, "etcd", "replicas: " + (members - 1));
    here.kubectl("wait", "pod/etcd-" + (members - 1), "--for=delete", "--timeout=2m");
  }

  /** Returns what the init container has printed. */
  private static String startLast(TestNamespace here, int members) {
    here.change(StatefulSet.class, "etcd", "replicas: " + members);
    String[] logs = {"logs", "etcd-" + (members - 1), "--container=repair"};
    try {
      TestNamespace.eventually("the pods")
          .until(
              () ->
                  here.pods("app=etcd").stream().filter(Readiness::isPodReady).count() == members);
    } catch (ConditionTimeoutException e) {
      throw new AssertionError(here.kubectl(logs), e);
    }
    return here.kubectl(logs);
  }

  private static void assertServes(TestNamespace here, String pod, SteadyWriter written) {
    try (EtcdConnection member = here.connectToPods("statefulset.kubernetes.io/pod-name=" + pod)) {
      TestNamespace.eventually(pod)
          .ignoreExceptionsInstanceOf(LodestoneException.class)
          .until(() -> member.revision() > 0);
      written.assertNothingLostIn(member);
    }
  }
}
