package io.lodestone.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.google.common.primitives.UnsignedLong;
import com.google.protobuf.ByteString;
import io.lodestone.kubernetes.codec.JsonTrees;
import java.io.IOException;
import java.time.Instant;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class TerminalSafeJsonTest {
  @Test
  void aTreeIsWrittenAsByJacksonsMapper() throws IOException {
    String json =
        "{'a':[1,-9223372036854775809,0.10000000000000000001,1E+400,true,null,[],{}],'b':{'':'é\\n'}}";
    JsonNode tree = JsonTrees.parse(ByteString.copyFromUtf8(json.replace('\'', '"')));

    assertThat(TerminalSafeJson.line(tree)).isEqualTo(tree.toString());
    assertThat(TerminalSafeJson.indented(tree)).isEqualTo(tree.toPrettyString());
  }

  @Test
  void whatCouldControlATerminalIsEscapedInNamesAndValues() {
    JsonNode tree = JsonNodeFactory.instance.objectNode().put("\u009b", "\u001b\u007f\u202e");

    assertThat(TerminalSafeJson.line(tree)).isEqualTo("{\"\\u009b\":\"\\u001B\\u007F\\u202e\"}");
  }

  @Test
  void numbersAndBooleansStayWhatTheyAreAndTheRestBecomesText() {
    Stream<Object> values =
        Stream.of(7, 2.0, 0.1f, Float.NaN, UnsignedLong.MAX_VALUE, true, "7", Instant.EPOCH, null);

    assertThat(values.map(TerminalSafeJson::scalar).map(TerminalSafeJson::line))
        .containsExactly(
            "7",
            "2.0",
            "0.1",
            "\"NaN\"",
            "18446744073709551615",
            "true",
            "\"7\"",
            "\"1970-01-01T00:00:00Z\"",
            "\"null\"");
  }
}
