package io.lodestone.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TlsOptionsTest {
  /** A setting that was overlooked would leave an endpoint without a scheme unencrypted. */
  @Test
  void eachSettingAloneAsksForTls() {
    TlsOptions none = TlsOptions.ofPlatform();
    Path file = Path.of("some.pem");

    assertThat(none.hasSettings()).isFalse();
    assertThat(
            List.of(
                TlsOptions.trusting(file),
                none.withClientCertificate(file, file),
                none.withServerName("etcd"),
                none.withoutVerification()))
        .allMatch(TlsOptions::hasSettings);
    assertThat(TlsOptions.class.getRecordComponents()).as("the fields covered above").hasSize(5);
  }
}
