package io.lodestone.ports.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class GoFloatsTest {
  @ParameterizedTest
  @CsvSource({
    "1.0, 1",
    "0.0, 0",
    "-0.0, 0",
    "42, 42",
    "100000.0, 100000",
    "1000000.0, 1e+06",
    "2.1327872E7, 2.1327872e+07",
    "1.78258E9, 1.78258e+09",
    "0.001, 0.001",
    "1.0E-4, 0.0001",
    "1.0E-5, 1e-05",
    "2.5E-7, 2.5e-07",
    "-12.5, -12.5",
    "+Inf, +Inf",
    "-Inf, -Inf",
    "NaN, NaN"
  })
  void numbersAreWrittenAsGoWritesThem(String written, String spelled) {
    assertThat(GoFloats.of(written)).isEqualTo(spelled);
  }

  @Test
  void anyNumberKeepsItsValue() {
    Random random = new Random(38);
    for (int i = 0; i < 5_000; i++) {
      double number = Double.longBitsToDouble(random.nextLong());
      if (Double.isFinite(number)) {
        String spelled = GoFloats.of(Double.toString(number));
        assertThat(Double.parseDouble(spelled)).isEqualTo(number);
      }
    }
  }

  @Test
  void onlyValuesChange() {
    String text = "# HELP a 1.0 is 1.0\n# TYPE a gauge\na{le=\"1.0\",b=\"x 2.0\"} 3.0\nc 1.0\n";

    assertThat(GoFloats.spell(text))
        .isEqualTo("# HELP a 1.0 is 1.0\n# TYPE a gauge\na{le=\"1.0\",b=\"x 2.0\"} 3\nc 1\n");
  }
}
