package io.lodestone.proxy.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import com.google.common.hash.Hashing;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.Endpoint;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.PrivateFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records that the proxy was switched to another cluster, so that it does not return to the old one
 * after a restart. The record holds only while the proxy is started with the same endpoints. The
 * format is in {@code docs/formats/proxy.md}. Immutable; its methods block.
 *
 * @param configured the endpoints of the command line
 */
public record SwitchFile(Path dataDir, List<Endpoint> configured) {
  private static final Logger LOG = LoggerFactory.getLogger(SwitchFile.class);
  private static final String MAGIC = "lodestone proxy endpoints ";
  private static final String VERSION = "1";
  private static final Pattern CONTENT =
      Pattern.compile(
          "(" + MAGIC + VERSION + "\nfrom (\\S+)\nto (\\S+)\n)crc32c (\\p{XDigit}{8})\n");
  private static final int LARGEST_BYTES = 64 << 10;

  public SwitchFile {
    configured = List.copyOf(configured);
  }

  private Path file() {
    return dataDir.resolve("endpoints");
  }

  /** The endpoints to start with. Fails with a hint if the file is damaged. */
  public List<Endpoint> read() throws IOException {
    if (!Files.exists(file())) {
      return configured;
    }
    Matcher content = parse();
    if (!Set.copyOf(endpoints(content.group(2))).equals(Set.copyOf(configured))) {
      return configured;
    }
    LOG.atInfo()
        .addKeyValue("endpoints", content.group(3))
        .addKeyValue("file", file())
        .log("the proxy was switched to another cluster; using that instead of --endpoints");
    return endpoints(content.group(3));
  }

  private Matcher parse() throws IOException {
    String text;
    try (InputStream in = Files.newInputStream(file())) {
      text = new String(in.readNBytes(LARGEST_BYTES), UTF_8).replace("\r\n", "\n");
    }
    String hint = "pass the current cluster with --endpoints, and delete the file";
    if (text.matches("(?s)" + MAGIC + "(?!" + VERSION + "\n)[0-9]+\n.*")) {
      throw new LodestoneException(file() + " was written by a newer build", hint);
    }
    Matcher content = CONTENT.matcher(text);
    if (!content.matches() || !checksum(content.group(1)).equals(content.group(4))) {
      throw new LodestoneException(
          file() + " is damaged, so the proxy does not know its cluster", hint);
    }
    return content;
  }

  /** When this returns, the record is on disk. */
  void write(List<Endpoint> switched) throws IOException {
    String body = MAGIC + VERSION + "\nfrom " + text(configured) + "\nto " + text(switched) + "\n";
    PrivateFiles.createDirectories(dataDir);
    DurableFiles.replace(file(), body + "crc32c " + checksum(body) + "\n");
  }

  private static String checksum(String body) {
    return HexFormat.of().toHexDigits(Hashing.crc32c().hashString(body, UTF_8).asInt());
  }

  private static String text(List<Endpoint> endpoints) {
    return endpoints.stream().map(Endpoint::toString).collect(Collectors.joining(","));
  }

  private static List<Endpoint> endpoints(String text) {
    return Splitter.on(',').splitToStream(text).map(Endpoint::parse).toList();
  }
}
