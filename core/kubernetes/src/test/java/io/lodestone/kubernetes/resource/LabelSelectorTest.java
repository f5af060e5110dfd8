package io.lodestone.kubernetes.resource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lodestone.kubernetes.TestJson;
import io.lodestone.settings.InvalidConfigException;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LabelSelectorTest {
  private static final ObjectNode OBJECT =
      TestJson.json("{'metadata':{'labels':{'app':'web','example.com/tier':'3','empty':''}}}");

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "app",
        "!old",
        "app=web",
        " app == web ",
        "app!=db",
        "old!=a",
        "empty=",
        "app in (db, web),!old",
        "old notin (a)",
        "example.com/tier>2"
      })
  void matches(String selector) {
    assertThat(LabelSelector.parse(selector).matches(OBJECT)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "old",
        "!app",
        "app=we",
        "old=",
        "app=web,old",
        "app notin (web)",
        "app<1",
        "example.com/tier<3"
      })
  void doesNotMatch(String selector) {
    assertThat(LabelSelector.parse(selector).matches(OBJECT)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "=web",
        "app:web",
        "app=web,",
        "app=a b",
        "app in (a",
        "appin(a)",
        "!app=web",
        "app>x"
      })
  void isRefused(String selector) {
    assertThatThrownBy(() -> LabelSelector.parse(selector))
        .isInstanceOf(InvalidConfigException.class);
  }

  @Test
  void anyTextIsReadOrRefused() {
    Random random = new Random(40);
    List<String> pieces =
        List.of("app", "web", " ", "=", "!", ",", "(", ")", "in", "notin", ">", "9999999999", "\n");
    for (int i = 0; i < 5_000; i++) {
      String text =
          random
              .ints(random.nextInt(7), 0, pieces.size())
              .mapToObj(pieces::get)
              .collect(Collectors.joining());
      try {
        boolean once = LabelSelector.parse(text).matches(OBJECT);
        assertThat(LabelSelector.parse(text.isBlank() ? text : text + "," + text).matches(OBJECT))
            .isEqualTo(once);
      } catch (InvalidConfigException e) {
        assertThat(e).hasMessageContaining("is not a label selector");
      }
    }
  }
}
