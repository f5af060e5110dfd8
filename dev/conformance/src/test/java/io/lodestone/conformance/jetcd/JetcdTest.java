package io.lodestone.conformance.jetcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.conformance.Contestant;
import io.lodestone.conformance.Contestants;
import io.lodestone.testkit.Combinations;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("slow")
@ParameterizedClass
@MethodSource("candidates")
final class JetcdTest {
  /** What stock etcd shows in each scene; the same for all candidates. */
  private static final Map<Scene, List<String>> EXPECTED = new EnumMap<>(Scene.class);

  @Parameter Contestants candidate;
  @TempDir Path folder;

  /** The store, and the proxy in front of etcd. RequestsTest also combines the two. */
  static Stream<Contestants> candidates() {
    List<Contestants> all = Contestants.candidates();
    return Combinations.of(all.stream().limit(2), all.stream().skip(2));
  }

  @ParameterizedTest
  @EnumSource
  void jetcdSeesTheSameOnBoth(Scene scene) throws Exception {
    if (!EXPECTED.containsKey(scene)) {
      EXPECTED.put(scene, lines(Contestants.REFERENCE, scene));
    }
    assertThat(lines(candidate, scene)).isEqualTo(EXPECTED.get(scene)).isNotEmpty();
  }

  private List<String> lines(Contestants who, Scene scene) throws Exception {
    try (Contestant contestant = who.startHasty(folder.resolve(who.name()), "--bcrypt-cost=4")) {
      Transcript seen = new Transcript();
      scene.play("http://" + contestant.endpoint(), seen);
      return seen.lines();
    }
  }
}
