package io.lodestone.restore.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.restore.machine.find.InstallationFinder;
import io.lodestone.restore.machine.find.InstallationRecords;
import io.lodestone.restore.machine.find.MemberRetirement;
import io.lodestone.restore.machine.find.Platforms;
import io.lodestone.restore.machine.find.PlatformsTest;
import io.lodestone.restore.machine.os.Systemctl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A machine with members of two clusters. */
final class MemberChoiceTest {
  @TempDir Path root;
  private FolderMachine host;

  @BeforeEach
  void install() throws IOException {
    host = new FolderMachine(root);
    PlatformsTest.installKubespray(host);
  }

  private InstallationFinder finder(String... urls) {
    return new InstallationFinder(host.machine).forCluster(List.of(urls));
  }

  @Test
  void prefersUrlsToRecord() throws Exception {
    InstallationRecords.save(host.machine, finder().describeMain(Optional.empty()), "1f");
    assertThat(finder("192.0.2.1:2383").find(Optional.empty()).name()).contains("cp1-events");
    assertThat(finder("https://192.0.2.2:2382").find(Optional.empty()).name())
        .contains("cp1-events");
    assertThatThrownBy(() -> finder("192.0.2.9:9").find(Optional.empty()))
        .hasMessageContaining("several members");
  }

  @Test
  void refusesUnitOfOtherCluster() {
    assertThatThrownBy(() -> finder("https://192.0.2.1:2379").find(Optional.of("etcd-events")))
        .hasMessageStartingWith("etcd-events.service belongs to another cluster");
  }

  @Test
  void acceptsRemovedMemberOfSameCluster() throws Exception {
    host.unit(
        "/etc/systemd/system/second.service",
        "ExecStart=/usr/bin/etcd --name second --initial-cluster cp1=https://192.0.2.1:2380");
    assertThat(finder("https://192.0.2.1:2379").find(Optional.of("second")).name())
        .contains("second");
  }

  @Test
  void doesNotFallBackToOtherClusterIfOwnMemberIsUnreadable() throws Exception {
    host.write("/etc/etcd.env", "ETCD_CONFIG_FILE=/lost.yaml");
    assertThatThrownBy(() -> finder("192.0.2.1:2379").find(Optional.empty()))
        .hasMessageContaining("/lost.yaml");
    assertThat(finder("192.0.2.1:2383").find(Optional.empty()).name()).contains("cp1-events");
  }

  @Test
  void findsOnlyControlPlaneAfterItsMemberIsRetired() throws Exception {
    host.unit(
        "/etc/systemd/system/kube-apiserver.service",
        "ExecStart=/usr/bin/kube-apiserver --etcd-servers=https://192.0.2.5:2379");
    InstallationFinder finder = finder("https://192.0.2.1:2379", "https://192.0.2.5:2379");
    Installation old = finder.findMemberOrControlPlane(Optional.empty());
    assertThat(old.name()).contains("cp1");

    Platforms.of(old).retire(host.machine, old);
    assertThat(finder.findMemberOrControlPlane(Optional.empty()).hasMember()).isFalse();
  }

  @Test
  void refusesToRetireBackedUpMemberUnlessNamed() throws Exception {
    InstallationRecords.save(host.machine, finder().describeMain(Optional.empty()), "1f");

    assertThatThrownBy(() -> MemberRetirement.retire(host.machine, Optional.empty(), List.of()))
        .hasMessageContaining("several members");
    MemberRetirement.retire(host.machine, Optional.of("etcd-events"), List.of());

    assertThat(new Systemctl(host.machine).isActive("etcd.service")).isTrue();
    assertThat(new Systemctl(host.machine).isActive("etcd-events.service")).isFalse();
  }

  @Test
  void repeatsRetirementOfStaticPodWithoutStoppingOtherMember() throws Exception {
    Files.delete(host.machine.resolve("/etc/systemd/system/etcd.service"));
    host.write("/etc/kubernetes/lodestone-retired/etcd.yaml", "");

    assertThatThrownBy(() -> MemberRetirement.retire(host.machine, Optional.empty(), List.of()))
        .hasMessageContaining("a retired one");
    MemberRetirement.retire(host.machine, Optional.of("kubeadm"), List.of());

    assertThat(new Systemctl(host.machine).isActive("etcd-events.service")).isTrue();
  }
}
