package io.lodestone.ctl.output;

import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.ResponseHeader;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.ctl.syntax.GoStrings;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.function.Consumer;

/**
 * Writes to standard output or standard error, through a buffer. A failure to write is an {@link
 * UncheckedIOException}. Confined to one thread; threads that share a stream have one each, and
 * take turns by {@link #atomically}.
 */
public final class CtlOutput {
  private final OutputStream target;
  private final OutputStream buffer;
  private final Presentation presentation;

  public CtlOutput(OutputStream target, Presentation presentation) {
    this.target = target;
    this.buffer = new BufferedOutputStream(target);
    this.presentation = presentation;
  }

  /** Prints and flushes, while no other thread prints to the same stream in this way. */
  public void atomically(Consumer<CtlOutput> printing) {
    synchronized (target) {
      printing.accept(this);
      try {
        buffer.flush();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /** Prints the parts as one line. A {@link ByteString} is a text of users. */
  public void line(Object... parts) {
    for (Object part : parts) {
      if (part instanceof ByteString text) {
        bytes(presentation.text(text));
      } else {
        text(String.valueOf(part));
      }
    }
    text("\n");
  }

  public void keyValue(KeyValue row) {
    bytes(presentation.key(row.getKey()));
    text("\n");
    value(row);
  }

  public void value(KeyValue row) {
    presentation
        .value(row)
        .ifPresent(
            value -> {
              bytes(value);
              text("\n");
            });
  }

  /** Prints a line of the format {@code fields}. */
  public void field(String name, Object value) {
    text("\"" + name + "\" : " + value + "\n");
  }

  public void unsignedField(String name, long value) {
    field(name, Long.toUnsignedString(value));
  }

  public void quotedField(String name, ByteString value) {
    field(name, GoStrings.quote(value));
  }

  public void quotedField(String name, String value) {
    field(name, GoStrings.quote(value));
  }

  public void headerFields(ResponseHeader header) {
    unsignedField("ClusterID", header.getClusterId());
    unsignedField("MemberID", header.getMemberId());
    field("Revision", header.getRevision());
    unsignedField("RaftTerm", header.getRaftTerm());
  }

  /**
   * Prints a key with all its numbers as fields.
   *
   * @param prefix precedes the name of each field
   */
  public void keyValueFields(String prefix, KeyValue row) {
    quotedField(prefix + "Key", row.getKey());
    field(prefix + "CreateRevision", row.getCreateRevision());
    field(prefix + "ModRevision", row.getModRevision());
    field(prefix + "Version", row.getVersion());
    quotedField(prefix + "Value", row.getValue());
    field(prefix + "Lease", row.getLease());
  }

  void table(TextTable table) {
    presentation.lines(table).forEach(this::line);
  }

  void text(String text) {
    bytes(ByteString.copyFromUtf8(text));
  }

  void bytes(ByteString bytes) {
    try {
      bytes.writeTo(buffer);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
