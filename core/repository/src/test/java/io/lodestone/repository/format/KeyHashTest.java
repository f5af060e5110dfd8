package io.lodestone.repository.format;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class KeyHashTest {
  /** Released builds wrote their key indexes with Guava's MurmurHash3. */
  @Test
  void keysOfAnyLengthHaveTheHashThatStoredIndexesHave() {
    Random random = new Random(1);
    for (int round = 0; round < 3_000; round++) {
      byte[] key = new byte[round % 300];
      random.nextBytes(key);

      assertThat(KeyHash.of(ByteString.copyFrom(key)).bits())
          .as("a key of %d bytes", key.length)
          .isEqualTo(Hashing.murmur3_128().hashBytes(key).asLong());
    }
  }
}
