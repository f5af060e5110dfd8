package io.lodestone.console.web;

import com.google.common.hash.Hashing;
import com.google.common.io.Resources;
import com.google.protobuf.ByteString;
import io.javalin.http.Context;
import io.lodestone.console.request.RequestException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.TreeMap;

/**
 * Serves the style sheet, the script and the icon. Their paths have a hash of all three, so
 * browsers keep them for good. Immutable.
 */
final class Assets {
  private static final Map<String, String> TYPES =
      Map.of(
          "console.css",
          "text/css; charset=utf-8",
          "console.js",
          "text/javascript; charset=utf-8",
          "icon.svg",
          "image/svg+xml");

  private final Map<String, ByteString> files = new TreeMap<>();
  private final String version;

  Assets() {
    TYPES.keySet().forEach(name -> files.put(name, read(name)));
    this.version =
        Hashing.sha256()
            .hashBytes(ByteString.copyFrom(files.values()).toByteArray())
            .toString()
            .substring(0, 12);
  }

  private static ByteString read(String name) {
    try {
      return ByteString.copyFrom(Resources.toByteArray(Resources.getResource(Assets.class, name)));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the program's own " + name, e);
    }
  }

  String href(String name) {
    return "/assets/" + version + "/" + name;
  }

  void serve(Context http) {
    String name = http.pathParam("name");
    if (!files.containsKey(name)) {
      throw RequestException.notFound("there is no such file", "reload the page");
    }
    http.contentType(TYPES.get(name))
        .header("Cache-Control", "public, max-age=31536000, immutable")
        .result(files.get(name).toByteArray());
  }
}
