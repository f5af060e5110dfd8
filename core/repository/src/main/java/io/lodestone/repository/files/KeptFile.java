package io.lodestone.repository.files;

import com.google.protobuf.ByteString;
import io.lodestone.repository.format.HeaderJson;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * A file or a directory of a machine. Immutable; prints without its content.
 *
 * @param path absolute
 * @param mode its permissions, as for {@code chmod}
 * @param contentBase64 empty for a directory
 */
public record KeptFile(
    String path, String owner, String group, int mode, Optional<String> contentBase64) {
  public KeptFile {
    if (!path.startsWith("/") || !Path.of(path).normalize().toString().equals(path)) {
      throw new IllegalArgumentException("not an absolute path in its shortest form: " + path);
    }
  }

  /** A note about the other files of a set, stored as one of them. */
  static KeptFile ofNote(String path, Object note) {
    String json = Base64.getEncoder().encodeToString(HeaderJson.write(note).toByteArray());
    return new KeptFile(path, "root", "root", 0600, Optional.of(json));
  }

  static <T> Optional<T> readNote(List<KeptFile> files, String path, Class<T> type) {
    return files.stream()
        .filter(file -> file.path().equals(path))
        .findFirst()
        .flatMap(KeptFile::content)
        .map(json -> HeaderJson.read(type, path, json));
  }

  /** Returns the content; empty for a directory. */
  public Optional<ByteString> content() {
    return contentBase64.map(text -> ByteString.copyFrom(Base64.getDecoder().decode(text)));
  }

  /** Returns the content as UTF-8; a directory has none. */
  public String text() {
    return content().map(ByteString::toStringUtf8).orElse("");
  }

  @Override
  public String toString() {
    return path;
  }
}
