package io.lodestone.repository.objects.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.objects.ObjectStores;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Generated addresses of repositories. */
final class BucketAddressTest {
  private static final String LETTERS = "abcx/?#%&=+: @äß日'$*!;,.~-_()[]\"\\|<>^`{}";

  private final Random random = new Random(38);

  private String some(int most) {
    StringBuilder text = new StringBuilder("a");
    for (int i = random.nextInt(most); i > 0; i--) {
      text.append(LETTERS.charAt(random.nextInt(LETTERS.length())));
    }
    return text.append('z').toString();
  }

  /** Messages show folders that way, and people copy them. */
  @Test
  void aFolderIsReadAsItWasWritten() {
    for (int i = 0; i < 5_000; i++) {
      String folder = some(9).replace("/", "");
      String written = folder.replace("%", "%25").replace("#", "%23").replace("?", "%3F");
      BucketAddress s3 = BucketAddress.ofS3("s3://bucket/" + written + "?region=eu");
      assertThat(s3.prefix()).isEqualTo(folder + "/");
      assertThat(s3.region()).hasValue("eu");
      assertThat(BucketAddress.ofS3("s3://bucket/" + s3.writtenPrefix()))
          .satisfies(again -> assertThat(again.prefix()).isEqualTo(s3.prefix()));
      assertThat(BucketAddress.ofMinio("minio://h:1/bucket/" + s3.writtenPrefix()).prefix())
          .isEqualTo(s3.prefix());
    }
  }

  @Test
  void anyScrapIsReadOrRefusedWithAHint() {
    List<String> begins =
        List.of("s3://", "minio://", "file:", "s3:", "", "s3://b?", "minio://h/b?tls");
    List<String> options =
        List.of("region=", "endpoint=http://", "cacert=", "path-style", "tls=", "");
    for (int i = 0; i < 5_000; i++) {
      String begin = begins.get(random.nextInt(begins.size()));
      String option = options.get(random.nextInt(options.size()));
      String address = begin + some(12) + "?" + option + some(5);
      try {
        ObjectStores.check(address);
      } catch (LodestoneException e) {
        assertThat(e.hint()).as(address).isNotEmpty();
      }
    }
  }
}
