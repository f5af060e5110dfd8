package io.lodestone.repository.objects.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStoreContract;
import io.lodestone.repository.objects.ObjectStores;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Services with a condition of their own keep what every store promises. They are imitated by their
 * documents.
 */
@ParameterizedClass(name = "{1} by {0}")
@CsvSource({"s3, OSS", "minio, COS", "s3, GCS"})
final class S3DialectTest extends ObjectStoreContract {
  private final String client;
  private final S3Dialect dialect;
  private final ImitatedService service;

  S3DialectTest(String client, S3Dialect dialect) throws IOException {
    this.client = client;
    this.dialect = dialect;
    this.service = new ImitatedService(dialect);
  }

  @Override
  protected ObjectStore openStore() {
    return service.open(client);
  }

  @AfterEach
  void stop() {
    service.close();
  }

  @Test
  void aBucketWithVersionsShowsThatItReplaces() throws Exception {
    service.keepVersions();
    try (ObjectStore store = openStore()) {
      assertThat(store.create("a", ByteString.EMPTY)).isTrue();
      assertThat(store.create("a", ByteString.EMPTY)).isEqualTo(dialect != S3Dialect.GCS);
    }
  }

  @Test
  void theDialectFollowsFromTheHost() {
    String at = "s3://b?endpoint=https://";
    assertThat(BucketAddress.ofS3(at + "oss-cn-hangzhou.aliyuncs.com").dialect())
        .isEqualTo(S3Dialect.OSS);
    BucketAddress cos = BucketAddress.ofS3(at + "cos.ap-guangzhou.myqcloud.com");
    assertThat(cos.dialect()).isEqualTo(S3Dialect.COS);
    assertThat(cos.pathStyle()).isFalse();
    assertThat(BucketAddress.ofS3(at + "storage.googleapis.com").dialect())
        .isEqualTo(S3Dialect.GCS);
    assertThat(BucketAddress.ofS3(at + "s3.eu-central-003.backblazeb2.com").dialect())
        .isEqualTo(S3Dialect.S3);
    assertThat(BucketAddress.ofMinio("minio://cos.ap-guangzhou.tencentcos.cn/b").dialect())
        .isEqualTo(S3Dialect.COS);
    refuses("s3://b?dialect=azure", "dialect");
    refuses("minio://storage.googleapis.com/b", "needs s3://");
    refuses("s3://b--usw2-az1--x-s3/prod", "directory bucket");
  }

  private static void refuses(String address, String why) {
    assertThatThrownBy(() -> ObjectStores.check(address))
        .isInstanceOf(LodestoneException.class)
        .hasMessageContaining(why);
  }
}
