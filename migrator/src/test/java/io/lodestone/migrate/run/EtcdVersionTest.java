package io.lodestone.migrate.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.api.LodestoneException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class EtcdVersionTest {
  @ParameterizedTest
  @ValueSource(strings = {"3.4.0", "3.4.23", "3.5.30", "3.6.0-rc.1", "3.10.1", "4.0.0"})
  void canBeMovedAndMovedTo(String version) {
    assertThat(EtcdVersion.parse(version).canBeMoved()).isTrue();
    assertThat(EtcdVersion.parse(version).canBeMovedTo()).isTrue();
  }

  @Test
  void threePointThreeCanOnlyBeMoved() {
    assertThat(EtcdVersion.parse("3.3.15").canBeMoved()).isTrue();
    assertThat(EtcdVersion.parse("3.3.15").canBeMovedTo()).isFalse();
  }

  /** As servers do that speak a part of etcd's API only. */
  @ParameterizedTest
  @ValueSource(strings = {"", "3", "v3.5.0", "unknown", "99999999999.1"})
  void whatIsNoVersionOfEtcdIsSaid(String version) {
    assertThatThrownBy(() -> EtcdVersion.parse(version))
        .isInstanceOf(LodestoneException.class)
        .hasMessageContaining("'" + version + "'");
  }

  @ParameterizedTest
  @ValueSource(strings = {"3.2.32", "3.0.17", "2.3.8"})
  void isTooOld(String version) {
    assertThat(EtcdVersion.parse(version).canBeMoved()).isFalse();
    assertThat(EtcdVersion.parse(version).canBeMovedTo()).isFalse();
  }

  @Test
  void ordersPatchReleasesByNumber() {
    assertThat(EtcdVersion.isOlder("3.5.9", "3.5.30")).isTrue();
    assertThat(EtcdVersion.isOlder("3.5.30", "3.5.30")).isFalse();
    assertThat(EtcdVersion.isOlder("3.6.0-rc.1", "3.5.30")).isFalse();
  }
}
