package io.lodestone.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.api.LodestoneException;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Addresses of members as people write them. */
final class EndpointTest {
  @ParameterizedTest
  @CsvSource({
    "HTTPS://a:1, https://a:1",
    "' a:1 ', http://a:1",
    "http://a:65535/, http://a:65535",
    "project_etcd_1, http://project_etcd_1:2379",
    "unix:///run/kine.sock, unix:///run/kine.sock",
    "' unix:kine.sock ', unix://kine.sock",
    "unixs://localhost:1, unixs://localhost:1",
    "unix:2379, http://unix:2379"
  })
  void isRead(String text, String endpoint) {
    assertThat(Endpoint.parse(text)).hasToString(endpoint);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"a:65536", "a_b:99999", "a:b", "a:-1", "", "http://", "a b", "::1", "unix://"})
  void isRefusedWithAHint(String text) {
    assertThatThrownBy(() -> Endpoint.parse(text))
        .isInstanceOf(LodestoneException.class)
        .hasMessageContaining("is not the address of an etcd member");
  }

  /**
   * What is read is told so that it is read again; of everything else nothing is thrown but that.
   */
  @Test
  void anyScrapIsReadOrRefused() {
    Random random = new Random(38);
    String letters = "https://http://[::1]:2379 a_b.c-d:65535/%41@?#\\\u0000\u00e4";
    for (int i = 0; i < 5_000; i++) {
      StringBuilder scrap = new StringBuilder();
      for (int pieces = random.nextInt(4); pieces >= 0; pieces--) {
        int from = random.nextInt(letters.length());
        scrap.append(letters, from, Math.min(letters.length(), from + random.nextInt(12)));
      }
      try {
        Endpoint read = Endpoint.parse(scrap.toString());
        assertThat(Endpoint.parse(read.toString())).isEqualTo(read);
      } catch (LodestoneException e) {
        assertThat(e.hint()).startsWith("write it as https://host:port");
      }
    }
  }
}
