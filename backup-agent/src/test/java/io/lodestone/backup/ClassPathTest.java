package io.lodestone.backup;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A program that only makes backups gets neither the migrator nor the store's server. */
final class ClassPathTest {
  @ParameterizedTest
  @ValueSource(strings = {"io.lodestone.migrate.Migration", "org.apache.ratis.server.RaftServer"})
  void backupsBringNeitherTheMigratorNorRatis(String className) {
    assertThatThrownBy(() -> Class.forName(className, false, getClass().getClassLoader()))
        .isInstanceOf(ClassNotFoundException.class);
  }
}
