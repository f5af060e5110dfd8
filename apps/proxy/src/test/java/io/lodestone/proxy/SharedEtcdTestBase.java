package io.lodestone.proxy;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.sandbox.EtcdCluster;
import java.nio.file.Path;
import org.assertj.core.api.ThrowableAssert;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests that share one stock etcd, and use keys of their own. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class SharedEtcdTestBase {
  EtcdCluster etcd;
  TestClient direct;
  Path folder;

  @BeforeAll
  final void startEtcd(@TempDir Path temporary) throws Exception {
    folder = temporary;
    etcd =
        TestProxy.etcd(folder).flags("--experimental-watch-progress-notify-interval=200ms").start();
    direct = new TestClient(etcd.member(0).endpoint());
  }

  @AfterAll
  final void stopEtcd() {
    direct.close();
    etcd.close();
  }

  final ProxyConfig.Builder config() {
    return TestProxy.config(etcd.endpoints(), folder.resolve("proxy"));
  }

  static void assertFails(ThrowableAssert.ThrowingCallable call, String text) {
    assertThatThrownBy(call).hasMessageContaining(text);
  }
}
