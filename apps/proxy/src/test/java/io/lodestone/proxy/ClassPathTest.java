package io.lodestone.proxy;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A program that embeds the proxy gets no part of the store. */
final class ClassPathTest {
  @ParameterizedTest
  @ValueSource(strings = {"org.rocksdb.RocksDB", "org.apache.ratis.server.RaftServer"})
  void theProxyBringsNeitherRocksDbNorRatis(String className) {
    assertThatThrownBy(() -> Class.forName(className, false, getClass().getClassLoader()))
        .isInstanceOf(ClassNotFoundException.class);
  }
}
