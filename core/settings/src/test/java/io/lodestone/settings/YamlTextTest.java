package io.lodestone.settings;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
final class YamlTextTest {
  private static String set(String text) {
    return YamlText.set(text, List.of("a", "b"), "[x]");
  }

  @Test
  void replacesValueAndKeepsComments() {
    assertThat(set("# 😀\r\na:\r\n  b: old # why\r\n"))
        .isEqualTo("# 😀\r\na:\r\n  b: [x] # why\r\n");
    assertThat(set("a:\n  b:\n  - 1\n  - 2\n# next\nb: 3\n"))
        .isEqualTo("a:\n  b: [x]\n# next\nb: 3\n");
    assertThat(set("{\"a\": {\"b\": [1,\n 2]}}")).isEqualTo("{\"a\": {\"b\": [x]}}");
  }

  @Test
  void addsMissingSettingAndGroup() {
    assertThat(set("a:\n  c: 1 # why\n")).isEqualTo("a:\n  b: [x]\n  c: 1 # why\n");
    assertThat(set("{c: 1}")).isEqualTo("{a: {b: [x]}, c: 1}");
  }

  @Test
  void keepsOtherUsesOfAnchor() {
    for (String text :
        List.of("a: &s {b: y}\nc: *s", "c: {b: &s y}\na: {b: *s}", "a: {b: &s y}\nc: {b: *s}")) {
      assertThat(new YamlFile(Path.of("test")).valuesOf(set(text)))
          .isEqualTo(Map.of("a", Map.of("b", List.of("x")), "c", Map.of("b", "y")));
    }
  }

  @Test
  void appendsToGroupAndKeepsComments() {
    assertThat(append("a:\n    b:\n    - 1 # one\n\n# next\nz: 1\n"))
        .isEqualTo("a:\n    b:\n    - 1 # one\n    c: # new\n      d: 2\n\n# next\nz: 1\n");
    assertThat(append("# 😀\r\na:\r\n  b: {x: 1}"))
        .isEqualTo("# 😀\r\na:\r\n  b: {x: 1}\r\n  c: # new\r\n    d: 2\r\n");
  }

  @Test
  void appendsToGroupOfAnyStyle() {
    for (String text : List.of("a: {b: y}", "{\"a\": {\"b\": \"y\"}}", "a:\n  b: |-\n    y\n")) {
      assertThat(new YamlFile(Path.of("test")).valuesOf(append(text)))
          .isEqualTo(Map.of("a", Map.of("b", "y", "c", Map.of("d", "2"))));
    }
  }

  private static String append(String text) {
    return YamlText.append(text, "a", "c: # new\n  d: 2");
  }
}
