package io.lodestone.repository.objects;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which addresses in a bucket's notes may get the machine's credentials. Connects to nothing. */
final class OtherServerTest {
  @ParameterizedTest
  @CsvSource({
    "s3://copy?endpoint=HTTP://127.0.0.1:9001, s3://vault/prod/",
    "s3://copy?endpoint=http%3A%2F%2F127.0.0.1:9001, s3://vault/prod/",
    "s3://copy?endpoint=http://127.0.0.1:9001, s3://vault/?endpoint=http://127.0.0.1:9000",
    "s3://copy, s3://vault/?endpoint=https://localhost",
    "minio://127.0.0.1:9001/copy, s3://vault/prod/"
  })
  void detectsOtherServerHoweverItIsSpelled(String copy, String original) {
    assertThat(ObjectStores.namesOtherAccount(copy, original)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "s3://copy?region=eu-west-1, s3://vault/prod/",
    "s3://copy?endpoint=HTTP://LocalHost:9000/, s3://vault/?endpoint=http://localhost:9000",
    "minio://localhost:9000/copy?tls=false, s3://vault/?endpoint=http://localhost:9000",
    "minio://localhost:9000/copy?tls=false, minio://localhost:9000/vault/prod/",
    "file:/backups/copy, s3://vault/prod/"
  })
  void acceptsSameServer(String copy, String original) {
    assertThat(ObjectStores.namesOtherAccount(copy, original)).isFalse();
  }
}
