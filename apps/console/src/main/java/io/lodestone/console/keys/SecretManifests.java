package io.lodestone.console.keys;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Recognizes a Kubernetes Secret in a value, whatever its key is: in JSON at any depth, in YAML,
 * and in CBOR. An object that has the kind and no data only refers to a Secret, and does not count.
 * Stateless.
 */
final class SecretManifests {
  private static final JsonFactory JSON = new JsonFactory();
  private static final Set<String> DATA_FIELDS = Set.of("data", "stringData");
  private static final Pattern JSON_KIND = Pattern.compile("\"kind\"\\s*:\\s*\"Secret\"");
  private static final Pattern JSON_DATA = Pattern.compile("\"(data|stringData)\"");
  private static final Pattern YAML_KIND = Pattern.compile("(?m)^kind: +[\"']?Secret(List)?\\b");

  /** The strings "kind" and "Secret" in CBOR, each as a byte string or a text string. */
  private static final Pattern CBOR_KIND =
      Pattern.compile("^\\xd9\\xd9\\xf7(?s:.*)[Dd]kind[Ff]Secret");

  private SecretManifests() {}

  static boolean areIn(ByteString value) {
    String text = value.toString(ISO_8859_1);
    return text.contains("Secret")
        && (areInJson(value, text)
            || YAML_KIND.matcher(text).find()
            || CBOR_KIND.matcher(text).lookingAt());
  }

  /** If the JSON is malformed, the two fields count wherever they stand. */
  private static boolean areInJson(ByteString value, String text) {
    Deque<OpenObject> open = new ArrayDeque<>();
    try (JsonParser in = JSON.createParser(value.newInput())) {
      for (JsonToken token = in.nextToken(); token != null; token = in.nextToken()) {
        if (token == JsonToken.START_OBJECT) {
          open.push(new OpenObject());
        } else if (token == JsonToken.END_OBJECT) {
          open.pop();
        } else if (!open.isEmpty() && open.element().isSecretAfter(in)) {
          return true;
        }
      }
      return false;
    } catch (IOException e) {
      return JSON_KIND.matcher(text).find() && JSON_DATA.matcher(text).find();
    }
  }

  /** The fields of a JSON object that were read so far. */
  private static final class OpenObject {
    private String kind = "";
    private boolean hasData;

    boolean isSecretAfter(JsonParser in) throws IOException {
      if (in.hasToken(JsonToken.FIELD_NAME)) {
        hasData |= DATA_FIELDS.contains(in.currentName());
      } else if (in.hasToken(JsonToken.VALUE_STRING) && "kind".equals(in.currentName())) {
        kind = in.getText();
      }
      return kind.equals("SecretList") || (kind.equals("Secret") && hasData);
    }
  }
}
