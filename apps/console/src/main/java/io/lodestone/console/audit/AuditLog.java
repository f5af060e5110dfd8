package io.lodestone.console.audit;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.collect.Lists;
import io.lodestone.api.LodestoneException;
import io.lodestone.json.JsonMappers;
import io.lodestone.revisions.files.PrivateFiles;
import io.lodestone.settings.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends entries to a file, one line of JSON each. Opens the file for each entry, so that it may
 * be rotated at any time. Thread-safe.
 */
public final class AuditLog {
  private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);
  private static final int TAIL_BYTES = 1 << 20;
  private static final ObjectMapper JSON =
      JsonMappers.withOptionalsAndTimes()
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
          .build();

  private final Path file;

  private AuditLog(Path file) {
    this.file = file;
  }

  /** Makes the file and its folder if they are missing. Fails if the file cannot be written. */
  public static AuditLog open(Path file) {
    AuditLog log = new AuditLog(file.toAbsolutePath());
    try {
      PrivateFiles.createDirectories(log.file.getParent());
      log.openFile().close();
      return log;
    } catch (IOException e) {
      throw log.unwritable(e);
    }
  }

  /** When this returns, the entry is on the disk. */
  public synchronized void append(AuditEntry entry) {
    try (FileChannel channel = openFile()) {
      String line = (endsWithinLine() ? "\n" : "") + JSON.writeValueAsString(entry) + "\n";
      ByteBuffer bytes = UTF_8.encode(line);
      while (bytes.hasRemaining()) {
        channel.write(bytes);
      }
      channel.force(false);
    } catch (IOException e) {
      throw unwritable(e);
    }
  }

  private FileChannel openFile() throws IOException {
    return PrivateFiles.open(
        file, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.APPEND);
  }

  /** A crash or a full disk may have left a part of a line. */
  private boolean endsWithinLine() throws IOException {
    String last = tail(1);
    return !last.isEmpty() && !last.equals("\n");
  }

  /** The newest entries, newest first, as far as they are in the file's last MiB. */
  public List<AuditEntry> newest(int most) throws IOException {
    return newest(most, any -> true);
  }

  /** The same, of the entries that are wanted. */
  public List<AuditEntry> newest(int most, Predicate<AuditEntry> wanted) throws IOException {
    return Lists.reverse(tail(TAIL_BYTES).lines().toList()).stream()
        .flatMap(line -> parse(line).stream())
        .filter(wanted)
        .limit(most)
        .toList();
  }

  private String tail(int bytes) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      in.skipNBytes(Math.max(0, Files.size(file) - bytes));
      return new String(in.readNBytes(bytes), UTF_8);
    } catch (NoSuchFileException e) {
      return ""; // rotated away; the next entry makes a new file
    }
  }

  private static Optional<AuditEntry> parse(String line) {
    try {
      return Optional.ofNullable(JSON.readValue(line, AuditEntry.class));
    } catch (JsonProcessingException e) {
      LOG.atDebug().setCause(e).log("skipping an incomplete line of the audit log");
      return Optional.empty();
    }
  }

  private LodestoneException unwritable(IOException cause) {
    return new LodestoneException(
        "the audit log " + file + " cannot be written: " + TextFile.reason(cause),
        "the console makes no changes without it; free some disk space, or set audit-log to another file",
        cause);
  }
}
