package io.lodestone.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What messages show of addresses. */
final class RedactedAddressesTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "minio://KEY:sEcReT@host:9000/bucket",
        "minio://KEY:sE/cReT@host/bucket",
        "minio://KEY:sE?cReT@host/bucket",
        "minio://KEY:sE@cReT@host/bucket",
        "minio://KEY:sE cReT@host/bucket",
        "minio://KEY:sEcReT/bucket",
        "minio://KEY%3AsEcReT%40host/bucket",
        "minio://KEY%3asEcReT/bucket",
        "MINIO://KEY:sEcReT@host/bucket",
        "s3://KEY:sEcReT@bucket/prefix",
        "s3://bucket?endpoint=https://KEY:sEcReT@host",
        "s3://bucket?secret-key=sEcReT",
        "https://root:sEcReT@10.0.0.1:2379",
        "root:sEcReT@10.0.0.1:2379",
        "root:sEcReT"
      })
  void noSecretIsShownWhereverItStands(String address) {
    assertThat(RedactedAddresses.address(address))
        .doesNotContain("sE", "cReT")
        .containsAnyOf("***", "?...");
    assertThat(RedactedAddresses.text("cannot read " + address.replace(" ", "%20") + " now"))
        .matches(text -> !address.contains("://") || !text.contains("cReT@"))
        .endsWith(" now");
  }

  /** Of generated addresses: a secret before the host, or behind an option's name. */
  @Test
  void noSecretIsShownWhateverIsAroundIt() {
    Random random = new Random(38);
    List<String> schemes = List.of("", "s3://", "minio://", "https://", "HTTP://");
    List<String> ends =
        List.of("", "/bucket", ":9000/a/b", "?tls=false", "/x?region=eu&path-style");
    for (int i = 0; i < 2_000; i++) {
      String secret = "sE" + some(random, "/?@%:+=& ab1") + "cReT";
      String scheme = schemes.get(random.nextInt(schemes.size()));
      String end = ends.get(random.nextInt(ends.size()));
      String before = scheme + some(random, "KEY/+=") + "k:" + secret + "@host" + end;
      String behind = "s3://bucket/p?region=eu&" + some(random, "ab") + "secret-key=" + secret;
      for (String address : List.of(before, behind)) {
        assertThat(RedactedAddresses.address(address)).as(address).doesNotContain("sE", "cReT");
      }
    }
  }

  private static String some(Random random, String letters) {
    StringBuilder text = new StringBuilder();
    for (int i = random.nextInt(5); i > 0; i--) {
      text.append(letters.charAt(random.nextInt(letters.length())));
    }
    return text.toString();
  }

  @ParameterizedTest
  @CsvSource({
    "minio://host:9000/bucket/prefix, minio://host:9000/bucket/prefix",
    "s3://bucket/prefix?region=eu, s3://bucket/prefix?...",
    "https://[::1]:2379, https://[::1]:2379",
    "10.0.0.1:2379, 10.0.0.1:2379",
    "minio://KEY:SECRET@host/bucket?tls=false, minio://***@host/bucket?...",
  })
  void theRestStays(String address, String shown) {
    assertThat(RedactedAddresses.address(address)).isEqualTo(shown);
  }

  @ParameterizedTest
  @ValueSource(strings = {"(%s)", "[%s]", "(%s): down", "at %s.", "%s; then", "<%s>"})
  void keepsPortBeforePunctuation(String sentence) {
    for (String address : List.of("http://m4.test:2380", "http://[::1]:2380", "http://[::1]")) {
      String text = sentence.replace("%s", address);
      assertThat(RedactedAddresses.text(text)).isEqualTo(text);
    }
    assertThat(RedactedAddresses.text(sentence.replace("%s", "s3://key:12)sEcReT")))
        .doesNotContain("12", "sEcReT");
  }

  @Test
  void aTextKeepsAddressesThatHoldNothing() {
    String text =
        "cannot read 'a' in s3://bucket/x?endpoint=http://127.0.0.1:9000: no route to a@b";
    assertThat(RedactedAddresses.text(text)).isEqualTo(text);
  }

  @Test
  @Tag("slow")
  @Tag("ci")
  @Tag("jdk")
  void anAddressIsFoundAtTheEndOfAVeryLongWord() {
    String word = "x".repeat(1 << 20);

    assertThat(RedactedAddresses.text(word + "://ann:secret@host")).isEqualTo(word + "://***@host");
  }

  @Test
  void aColonAfterAnAddressHidesNoPortAndShowsNoSecret() {
    assertThat(RedactedAddresses.text("cannot listen on http://127.0.0.1:2379: in use"))
        .isEqualTo("cannot listen on http://127.0.0.1:2379: in use");
    assertThat(RedactedAddresses.text("s3://key:secret: refused"))
        .isEqualTo("s3://key:***: refused");
  }
}
