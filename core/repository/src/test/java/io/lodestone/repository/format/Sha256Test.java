package io.lodestone.repository.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class Sha256Test {
  private static final String HEX = "0123456789abcdef".repeat(4);

  @Test
  void allLowerCaseDigitsAreAccepted() {
    assertThat(new Sha256(HEX)).hasToString(HEX);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "00", "/", ":", "`", "g", "A", "\n", "\u0663"})
  void anotherEndIsRefused(String end) {
    assertThatIllegalArgumentException().isThrownBy(() -> new Sha256(HEX.substring(0, 63) + end));
  }
}
