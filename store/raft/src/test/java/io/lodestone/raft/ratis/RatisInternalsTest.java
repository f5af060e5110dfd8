package io.lodestone.raft.ratis;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Private methods of a library are called only in the release in which they were tested. */
final class RatisInternalsTest {
  @Test
  void theReleaseOnTheClassPathIsTheTestedOne() throws Exception {
    RatisInternals.requireTestedRelease();
  }

  @Test
  void anotherReleaseIsRefusedWithWhatToDo() {
    assertThatThrownBy(() -> RatisInternals.requireTested("3.4.0"))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("Apache Ratis 3.4.0")
        .hasMessageContaining("use that version");
  }
}
