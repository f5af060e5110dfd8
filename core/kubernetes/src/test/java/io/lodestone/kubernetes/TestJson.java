package io.lodestone.kubernetes;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.lodestone.kubernetes.codec.JsonTrees;
import java.io.IOException;
import java.io.UncheckedIOException;

/** JSON for tests, written with single quotes. */
public final class TestJson {
  private TestJson() {}

  public static ObjectNode json(String text) {
    try {
      return (ObjectNode) JsonTrees.parse(ByteString.copyFromUtf8(text.replace('\'', '"')));
    } catch (IOException e) {
      throw new UncheckedIOException(text, e);
    }
  }
}
