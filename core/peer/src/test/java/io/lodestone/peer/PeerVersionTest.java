package io.lodestone.peer;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class PeerVersionTest {
  @Test
  void aVersionCountsOnceAllHaveAgreedOnIt() {
    assertThat(PeerVersion.parse("{\"etcdserver\":\"3.4.23\",\"etcdcluster\":\"3.4.0\"}"))
        .hasValueSatisfying(told -> assertThat(told.agreed()).contains("3.4.0"));
    assertThat(PeerVersion.parse("{\"etcdserver\":\"3.4.23\",\"etcdcluster\":\"not_decided\"}"))
        .hasValueSatisfying(told -> assertThat(told.agreed()).isEmpty());
  }
}
