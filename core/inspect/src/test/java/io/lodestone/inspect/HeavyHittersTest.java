package io.lodestone.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lodestone.inspect.WriteSample.Count;
import org.junit.jupiter.api.Test;

/** Frequent names among more names than the table holds. */
final class HeavyHittersTest {
  @Test
  void aNameThatBecomesFrequentLateIsFound() {
    HeavyHitters names = new HeavyHitters();
    ByteString late = ByteString.copyFromUtf8("late");
    for (int i = 0; i < 200_000; i++) {
      names.add(ByteString.copyFromUtf8("rare" + i));
      if (i >= 100_000 && i % 100 == 0) {
        names.add(late);
      }
    }

    Count first = names.top(1).get(0);

    assertThat(first.name()).isEqualTo(late);
    assertThat(first.writes()).isBetween(900L, 1000L);
    assertThat(names.top(Integer.MAX_VALUE)).hasSizeLessThanOrEqualTo(4_096);
  }
}
