package io.lodestone.console.keys;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.NullMarked;

/**
 * Recognizes a Kubernetes Secret in a value, whatever its key is. It parses JSON and YAML, and
 * looks into their strings, into Base64 and into gzip, each within any other. An object that has
 * the kind and no data only refers to a Secret, and does not count. What is nested too deeply or
 * unpacks too large to be searched counts as a Secret. Each instance searches one value.
 */
@NullMarked
final class SecretManifests {
  private static final int MOST_LAYERS = 16;
  private static final int MOST_UNPACKED_BYTES = 16 << 20;

  private static final Pattern LOOSE_KIND =
      Pattern.compile("kind[\\\\\"'\\s]{0,40}[:=][\\\\\"'\\s]{0,40}Secret(List)?\\b");
  private static final Pattern LOOSE_DATA = Pattern.compile("data\\b|stringData");

  /** The kind in protobuf after the API version, and in CBOR as a byte string or a text string. */
  private static final Pattern BINARY_KIND =
      Pattern.compile(
          "k8s\\x00\\n.\\n\\x02v1\\x12(\\x06Secret|\\nSecretList)"
              + "|[Dd]kind([Ff]Secret|[Jj]SecretList)",
          Pattern.DOTALL);

  private static final Pattern BASE64 =
      Pattern.compile("[A-Za-z0-9+/]{32,}+(?:\\r?\\n *+[A-Za-z0-9+/]++)*+");

  private int unpackedBytes;

  private SecretManifests() {}

  static boolean areIn(ByteString value) {
    return new SecretManifests().search(value, 0);
  }

  private boolean search(ByteString value, int layer) {
    if (layer > MOST_LAYERS) {
      return true;
    }
    String bytes = value.toString(ISO_8859_1);
    if (bytes.startsWith("\u001f\u008b")) {
      ByteString unpacked = gunzip(value);
      if (unpackedBytes > MOST_UNPACKED_BYTES || search(unpacked, layer + 1)) {
        return true;
      }
    }
    if (bytes.contains("Secret") && BINARY_KIND.matcher(bytes).find()) {
      return true;
    }
    boolean wide = bytes.startsWith("\u00ff\u00fe") || bytes.startsWith("\u00fe\u00ff");
    String text = wide ? value.toString(UTF_16) : value.toStringUtf8();
    // Without an escape, the kind has to stand in the text as it is.
    boolean mayHaveKind = text.contains("Secret") || text.contains("\\");
    Optional<ManifestOutline> outline = mayHaveKind ? ManifestOutline.of(text) : Optional.empty();
    if (outline.isEmpty()) {
      return looksLikeSecret(text) || searchBase64(text, layer);
    }
    String comments =
        text.lines().filter(line -> line.strip().startsWith("#")).collect(Collectors.joining("\n"));
    return outline.get().hasSecret()
        || looksLikeSecret(comments)
        || searchStrings(outline.get().strings(), layer);
  }

  /** In a text that does not parse, such as a template, the fields count wherever they stand. */
  private static boolean looksLikeSecret(String text) {
    return text.contains("Secret")
        && LOOSE_KIND.matcher(text).find()
        && LOOSE_DATA.matcher(text).find();
  }

  private boolean searchStrings(List<String> strings, int layer) {
    return strings.stream().anyMatch(string -> search(ByteString.copyFromUtf8(string), layer + 1));
  }

  private boolean searchBase64(String text, int layer) {
    Matcher runs = BASE64.matcher(text);
    while (runs.find()) {
      String run = runs.group().replaceAll("\\s", "");
      // In a binary format, the byte before the text may be a letter too.
      for (int start = 0; start < 4; start++) {
        int end = run.length() - ((run.length() - start) % 4 == 1 ? 1 : 0);
        byte[] decoded = Base64.getDecoder().decode(run.substring(start, end));
        if (search(ByteString.copyFrom(decoded), layer + 1)) {
          return true;
        }
      }
    }
    return false;
  }

  /** Returns as much as can be unpacked. */
  private ByteString gunzip(ByteString packed) {
    ByteString.Output unpacked = ByteString.newOutput();
    byte[] buffer = new byte[4096];
    try (InputStream in = new GZIPInputStream(packed.newInput())) {
      for (int read = in.read(buffer);
          read >= 0 && unpackedBytes <= MOST_UNPACKED_BYTES;
          read = in.read(buffer)) {
        unpacked.write(buffer, 0, read);
        unpackedBytes += read;
      }
      return unpacked.toByteString();
    } catch (IOException e) {
      return unpacked.toByteString(); // a reader could not unpack more than this either
    }
  }
}
