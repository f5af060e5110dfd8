package io.lodestone.restore.machine.platform;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
final class OwnClientUrlTest {
  private static final String OWN = "http://kv-0.kv-headless:2379";
  private static final List<String> PEER = List.of("http://kv-0.kv-headless:2380");

  @Test
  void skipsServiceThatIsListedFirst() {
    assertThat(OwnClientUrl.among(List.of("http://kv:2379", OWN), PEER)).isEqualTo(OWN);
  }

  @ParameterizedTest
  @ValueSource(strings = {"http://127.0.0.1:2379", "unix://etcd.sock", "https://kv:2379"})
  void keepsFirstUrlIfLocalOrOfOtherScheme(String first) {
    assertThat(OwnClientUrl.among(List.of(first, OWN), PEER)).isEqualTo(first);
  }
}
