package io.lodestone.repository.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.api.UnsupportedFormatException;
import io.lodestone.settings.InvalidConfigException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Addresses and files of wrapped keysets that are wrong. No service is asked. */
final class WrappingKeyTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "hcvault://127.0.0.1:8200/team/transit/keys/backup?tls=false",
        "aws-kms://arn:aws:kms:eu-central-1:111122223333:alias/backup"
      })
  void anyChangeOfAnAddressIsReadOrRefused(String address) {
    assertThat(WrappingKey.at(address, name -> null)).isNotNull();
    Random random = new Random(58);
    String letters = "/:@?#%[]. \n\0é9a";
    int refused = 0;
    for (int i = 0; i < 2000; i++) {
      int at = random.nextInt(address.length());
      String changed =
          address.substring(0, at)
              + letters.charAt(random.nextInt(letters.length()))
              + address.substring(at + random.nextInt(2));
      try {
        WrappingKey unused = WrappingKey.at(changed, name -> null);
      } catch (InvalidConfigException e) {
        assertThat(e.hint()).contains("://");
        refused++;
      }
    }
    assertThat(refused).isBetween(1000, 1999);
  }

  @Test
  void aPasswordInAnAddressIsNotShown() {
    assertThatThrownBy(
            () -> WrappingKey.at("hcvault://me:hunter2@127.0.0.1/transit/keys/a", name -> null))
        .isInstanceOf(InvalidConfigException.class)
        .hasMessageNotContaining("hunter2");
  }

  @Test
  void aNewerVersionIsNamed() {
    assertThatThrownBy(
            () -> Keyset.parse("{\"version\": 2, \"wrappedBy\": \"other\"}", "keyset.json"))
        .isInstanceOf(UnsupportedFormatException.class);
  }

  @Test
  void recognizesWrappedKeysetInEveryEncoding() throws Exception {
    for (Charset charset :
        List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16, StandardCharsets.UTF_16LE)) {
      assertThat(Keysets.isWrapped("\uFEFF{\"wrappedBy\": \"\"}".getBytes(charset))).isTrue();
      assertThat(Keysets.isWrapped(Keyset.generate().toJson().getBytes(charset))).isFalse();
    }
  }
}
