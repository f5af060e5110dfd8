package io.lodestone.repository.format;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

final class ZstdLibraryTest {
  /** Its place in the jar is nobody's promise. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void itIsWhereWeLookForIt() throws Exception {
    assertThat(ZstdLibrary.find()).isPresent();
  }
}
