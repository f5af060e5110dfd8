package io.lodestone.ports.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.api.LodestoneException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CipherSuitesTest {
  private static final String COMMON = "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256";

  @Test
  void goesByTheNamesOfGoAndByTheOlderOnesOfEtcd() {
    assertThat(
            CipherSuites.ofPlatform(
                List.of(
                    COMMON,
                    "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305",
                    "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256")))
        .containsExactly(
            COMMON,
            "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256",
            "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256");
  }

  @Test
  void whatIsTooWeakForThePlatformIsLeftOut() {
    assertThat(CipherSuites.ofPlatform(List.of("TLS_ECDHE_RSA_WITH_RC4_128_SHA", COMMON)))
        .contains(COMMON);
  }

  @Test
  void whatEtcdRefusesIsRefusedInItsWords() {
    assertThatThrownBy(() -> CipherSuites.ofPlatform(List.of("TLS_NONSENSE")))
        .isInstanceOf(LodestoneException.class)
        .hasMessage("unexpected TLS cipher suite \"TLS_NONSENSE\"");
  }
}
