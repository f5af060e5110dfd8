package io.lodestone.cli;

import io.lodestone.sandbox.EtcdRelease;
import org.junit.jupiter.api.condition.EnabledIf;

/** etcd 3.5.16 stores the members that kubeadm has joined as nameless learners. */
@EnabledIf("io.lodestone.cli.KubeadmLab#isPossible")
final class KubeadmOldEtcdTest extends KubeadmAccidents {
  @Override
  EtcdRelease release() {
    return EtcdRelease.of("3.5.16");
  }
}
