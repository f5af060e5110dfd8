package io.lodestone.api;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ClusterIdTest {
  @Test
  void printsAndParsesUnsignedHex() {
    ClusterId id = ClusterId.parse("cdf818194e3a8c32");

    assertThat(id.value()).isNegative();
    assertThat(id).hasToString("cdf818194e3a8c32");
    assertThat(ClusterId.parse("00ab")).isEqualTo(new ClusterId(0xab));
  }

  @Test
  void unknownIdContradictsNothing() {
    ClusterId id = new ClusterId(7);

    assertThat(id.contradicts(new ClusterId(8))).isTrue();
    assertThat(id.contradicts(new ClusterId(7))).isFalse();
    assertThat(id.contradicts(ClusterId.UNKNOWN)).isFalse();
    assertThat(ClusterId.UNKNOWN.contradicts(id)).isFalse();
  }
}
