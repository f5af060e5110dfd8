package io.lodestone.migrate.rollback;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.json.JsonMappers;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.PrivateFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Base64;

/**
 * Saves the values of the source that a merge replaces: one JSON object per line, with {@code key}
 * and {@code value} in base64 as etcd's gateway has them, and {@code modRevision}. Confined to one
 * thread.
 */
public final class OverwrittenValues implements AutoCloseable {
  private static final ObjectMapper JSON = JsonMappers.plain();

  private final FileChannel channel;

  private OverwrittenValues(FileChannel channel) {
    this.channel = channel;
  }

  /** Opens the file, and keeps the values that an earlier attempt has saved. */
  public static OverwrittenValues open(Path file) throws IOException {
    FileChannel channel =
        PrivateFiles.open(
            file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
    DurableFiles.syncDirectory(DurableFiles.parent(file));
    return new OverwrittenValues(channel.position(channel.size()));
  }

  /** Adds a value. When this returns, it is on disk. */
  public void add(KeyValue value) throws IOException {
    Base64.Encoder base64 = Base64.getEncoder();
    ObjectNode object = JSON.createObjectNode();
    object.put("key", base64.encodeToString(value.getKey().toByteArray()));
    object.put("value", base64.encodeToString(value.getValue().toByteArray()));
    object.put("modRevision", value.getModRevision());
    String line = (endsWithinLine() ? "\n" : "") + JSON.writeValueAsString(object) + "\n";
    ByteBuffer bytes = StandardCharsets.UTF_8.encode(line);
    while (bytes.hasRemaining()) {
      channel.write(bytes);
    }
    channel.force(false);
  }

  /** A crash may have left a part of a line. Its value was not replaced then. */
  private boolean endsWithinLine() throws IOException {
    ByteBuffer last = ByteBuffer.allocate(1);
    return channel.size() > 0 && channel.read(last, channel.size() - 1) == 1 && last.get(0) != '\n';
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
