package io.lodestone.kubernetes.print;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lodestone.kubernetes.TestJson;
import io.lodestone.testkit.Kubernetes;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Generated documents, printed here and by the real kubectl, which needs no server for it. */
@EnabledIf("io.lodestone.testkit.Kubernetes#isInstalled")
final class KubectlFormatsTest {
  private static final List<String> PIECES =
      List.of(
          " ",
          " ",
          " ",
          "word",
          "a longer run of plain words",
          "\n",
          ":",
          "#",
          "-",
          "?",
          "'",
          "\"",
          "\\",
          "\t",
          "\r",
          "{",
          ",",
          "*",
          "<",
          "=",
          "~",
          "---",
          "...",
          "0",
          "1",
          "59",
          ".",
          "_",
          "e",
          "+",
          "0x",
          "0o",
          "no",
          "Y",
          "null",
          ".inf",
          "2026-01-01",
          "T10:00:00Z",
          "ключ",
          "🔑",
          "\033");

  private final Random random = new Random(Long.getLong("lodestone.formats.seed", 40));

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"yaml", "json"})
  void anyDocumentIsPrintedAsKubectlPrintsIt(String form) throws Exception {
    ObjectNode document =
        TestJson.json(
            "{'apiVersion':'example.com/v1','kind':'Widget','metadata':{'name':'a','labels':{'a':'b'}}}");
    ArrayNode values = document.putArray("values");
    for (int i = 0; i < 3_000; i++) {
      values.add(value(3));
    }
    Path file = Files.writeString(folder.resolve("document.json"), document.toString());
    Path kubeconfig = Files.writeString(folder.resolve("kubeconfig"), "");

    String expected =
        Kubernetes.kubectl(
            kubeconfig,
            List.of("label", "--local", "--overwrite", "-f", file.toString(), "-o", form, "a=b"));

    Path ours =
        Files.writeString(
            folder.resolve("ours"),
            form.equals("yaml") ? KubectlYaml.of(document) : KubectlJson.of(document));
    assertThat(ours).usingCharset(UTF_8).hasContent(expected);
  }

  private JsonNode value(int depth) {
    JsonNodeFactory nodes = JsonNodeFactory.instance;
    return switch (random.nextInt(depth > 0 ? 8 : 5)) {
      case 0 -> nodes.numberNode(BigDecimal.valueOf(random.nextInt(), random.nextInt(24) - 3));
      case 1, 2, 3, 4 -> nodes.textNode(text());
      case 5 ->
          nodes
              .arrayNode()
              .addAll(Stream.generate(() -> value(depth - 1)).limit(random.nextInt(3)).toList());
      default -> {
        ObjectNode object = nodes.objectNode();
        for (int i = random.nextInt(3); i > 0; i--) {
          object.set(text(), value(depth - 1));
        }
        yield object;
      }
    };
  }

  /** Long texts take only the first few pieces, so that all styles of YAML get folded. */
  private String text() {
    boolean isLong = random.nextInt(4) == 0;
    int pieces = isLong ? 5 + random.nextInt(12) : PIECES.size();
    return random
        .ints(random.nextInt(isLong ? 40 : 4), 0, pieces)
        .mapToObj(PIECES::get)
        .collect(Collectors.joining())
        .replace("<<", "<");
  }
}
