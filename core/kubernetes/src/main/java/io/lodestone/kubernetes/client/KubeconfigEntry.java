package io.lodestone.kubernetes.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.settings.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Optional;

/** A cluster, user or context of a kubeconfig, with the file to which its paths are relative. */
record KubeconfigEntry(Path file, JsonNode fields) {
  Optional<String> text(String name) {
    return Optional.of(fields.path(name).asText("")).filter(text -> !text.isEmpty());
  }

  Path resolve(String path) {
    return file.toAbsolutePath().resolveSibling(path);
  }

  /** The content of the file that a field names. */
  Optional<String> contentOf(String name) {
    Optional<Path> path = text(name).map(this::resolve);
    try {
      return path.isEmpty() ? Optional.empty() : Optional.of(TextFile.readAscii(path.get()));
    } catch (IOException e) {
      throw new InvalidConfigException(
          "cannot read " + name + " of " + file + ": " + TextFile.reason(e),
          "check that path and its permissions");
    }
  }

  /** PEM text: in Base64 under {@code NAME-data}, or else in the file under {@code NAME}. */
  Optional<String> pem(String name) {
    try {
      return text(name + "-data")
          .map(data -> new String(Base64.getMimeDecoder().decode(data), UTF_8))
          .or(() -> contentOf(name));
    } catch (IllegalArgumentException e) {
      throw new InvalidConfigException(
          name + "-data of " + file + " is not Base64",
          "was the line truncated when it was copied?");
    }
  }

  /** Leaves the fields out, since they may be secret. */
  @Override
  public String toString() {
    return "an entry of " + file;
  }
}
