package io.lodestone.console.keys;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;

/** Checks whether a value is one JSON object or array. Stateless. */
public final class JsonSyntax {
  private static final JsonFactory JSON = new JsonFactory();

  private JsonSyntax() {}

  /** Where the value stops being that, as {@code line 2, column 5}; empty if it is well-formed. */
  public static Optional<String> mistake(ByteString value) {
    try (JsonParser in = JSON.createParser(value.toStringUtf8())) {
      if (isOneStructure(in)) {
        return Optional.empty();
      }
      JsonLocation at = in.currentLocation();
      return Optional.of("line " + at.getLineNr() + ", column " + at.getColumnNr());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read a string", e);
    }
  }

  private static boolean isOneStructure(JsonParser in) {
    try {
      return in.nextToken() != null
          && in.currentToken().isStructStart()
          && in.skipChildren().nextToken() == null;
    } catch (IOException e) {
      return false; // the parser stays at the mistake, which the caller reports
    }
  }
}
