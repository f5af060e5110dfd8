package io.lodestone.kubernetes.print;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;

/** Prints objects as kubectl's {@code kind: List}, piece by piece, so that no list is in memory. */
public enum ListFormat {
  YAML(
      "apiVersion: v1\nitems:\n",
      "",
      """
      kind: List
      metadata:
        resourceVersion: ""
      """),
  JSON(
      "{\n    \"apiVersion\": \"v1\",\n    \"items\": [\n",
      ",\n",
      """

          ],
          "kind": "List",
          "metadata": {
              "resourceVersion": ""
          }
      }
      """);

  private final String head;
  private final String separator;
  private final String tail;

  ListFormat(String head, String separator, String tail) {
    this.head = head;
    this.separator = separator;
    this.tail = tail;
  }

  /** The text of an item, counted from 0, with what comes before it. */
  public String item(long number, JsonNode object) {
    String text =
        this == YAML
            ? KubectlYaml.of(JsonNodeFactory.instance.arrayNode().add(object))
            : KubectlJson.of(object).indent(8).stripTrailing();
    return (number == 0 ? head : separator) + text;
  }

  /** What follows the last of {@code count} items. */
  public String end(long count) {
    if (count > 0) {
      return tail;
    }
    return head.stripTrailing() + (this == YAML ? " []\n" : "") + tail.stripLeading();
  }
}
