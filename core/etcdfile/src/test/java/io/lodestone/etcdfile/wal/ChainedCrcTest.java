package io.lodestone.etcdfile.wal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ChainedCrcTest {
  @ParameterizedTest
  @ValueSource(ints = {0, 1, -1, Integer.MIN_VALUE, Integer.MAX_VALUE, 0x82f63b78})
  void withoutDataItKeepsItsStart(int start) {
    ChainedCrc crc = new ChainedCrc(start);
    crc.update(ByteString.EMPTY);
    assertThat(crc.value()).isEqualTo(start);
  }

  @Test
  void itContinuesWhereAnotherChecksumEnded() {
    Random random = new Random(1);
    ChainedCrc crc = new ChainedCrc(0);
    for (int round = 0; round < 200; round++) {
      byte[] bytes = new byte[random.nextInt(40_000)];
      random.nextBytes(bytes);
      int cut = random.nextInt(bytes.length + 1);

      crc.restart(Hashing.crc32c().hashBytes(bytes, 0, cut).asInt());
      crc.update(ByteString.copyFrom(bytes).substring(cut));

      assertThat(crc.value())
          .as("%d bytes, cut at %d", bytes.length, cut)
          .isEqualTo(Hashing.crc32c().hashBytes(bytes).asInt());
    }
  }
}
