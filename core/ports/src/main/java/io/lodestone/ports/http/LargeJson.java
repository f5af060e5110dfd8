package io.lodestone.ports.http;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.WireFormat;
import com.google.protobuf.util.JsonFormat;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * Converts an encoded message to JSON piece by piece, so that the complete JSON is never in memory.
 * The JSON is the same as that of {@link JsonFormat}. Only inner messages of up to 32 KiB are read
 * as a whole. The fields must come in the order of their numbers, as protobuf's own writers write
 * them. Confined to one thread.
 */
final class LargeJson {
  private static final int SMALL_BYTES = 32 << 10;

  private final JsonFormat.Printer printer;
  private final CodedInputStream in;
  private final Deque<Level> levels = new ArrayDeque<>();

  /** A message that is being read. */
  private static final class Level {
    private final Descriptor type;

    /** The limit that the reader gets back when this message has ended. */
    private final int outerLimit;

    /** The field that was read last; its array is still open if it is a repeated one. */
    private Optional<FieldDescriptor> last = Optional.empty();

    Level(Descriptor type, int outerLimit) {
      this.type = type;
      this.outerLimit = outerLimit;
    }
  }

  LargeJson(JsonFormat.Printer printer, Descriptor type, InputStream encoded) {
    this.printer = printer;
    this.in = CodedInputStream.newInstance(encoded);
    in.setSizeLimit(Integer.MAX_VALUE);
    levels.push(new Level(type, Integer.MAX_VALUE));
  }

  /**
   * Appends at least {@code length} characters, or all that is left; returns false if nothing is
   * left.
   */
  boolean read(StringBuilder out, int length) throws IOException {
    while (!levels.isEmpty() && out.length() < length) {
      Level level = levels.element();
      int tag = in.readTag();
      if (tag == 0) {
        end(level, out);
      } else {
        field(level, tag, out);
      }
    }
    return !levels.isEmpty();
  }

  private void end(Level level, StringBuilder out) {
    if (level.last.isEmpty()) {
      out.append('{');
    } else if (level.last.get().isRepeated()) {
      out.append(']');
    }
    out.append('}');
    levels.pop();
    if (!levels.isEmpty()) {
      in.popLimit(level.outerLimit);
    }
  }

  private void field(Level level, int tag, StringBuilder out) throws IOException {
    FieldDescriptor field = level.type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
    boolean large = false;
    int size = 0;
    if (field.getType() == FieldDescriptor.Type.MESSAGE) {
      size = in.readRawVarint32();
      large = size > SMALL_BYTES;
    }
    begin(level, field, out);
    if (large) {
      levels.push(new Level(field.getMessageType(), in.pushLimit(size)));
    } else if (field.getType() == FieldDescriptor.Type.MESSAGE) {
      printer.appendTo(
          DynamicMessage.parseFrom(
              field.getMessageType(), ByteString.copyFrom(in.readRawBytes(size))),
          out);
    } else {
      out.append(scalar(level.type, field, tag));
    }
  }

  private static void begin(Level level, FieldDescriptor field, StringBuilder out) {
    if (level.last.isPresent() && level.last.get().equals(field)) {
      out.append(',');
      return;
    }
    if (level.last.isEmpty()) {
      out.append('{');
    } else {
      out.append(level.last.get().isRepeated() ? "]," : ",");
    }
    out.append('"').append(field.getName()).append("\":").append(field.isRepeated() ? "[" : "");
    level.last = Optional.of(field);
  }

  /** The JSON of one value, as it is printed in a message without other fields. */
  private String scalar(Descriptor type, FieldDescriptor field, int tag) throws IOException {
    UnknownFieldSet.Builder alone = UnknownFieldSet.newBuilder();
    alone.mergeFieldFrom(tag, in);
    String message = printer.print(DynamicMessage.parseFrom(type, alone.build().toByteString()));
    int begin = message.indexOf(':') + 1;
    int end = message.length() - 1;
    return field.isRepeated()
        ? message.substring(begin + 1, end - 1)
        : message.substring(begin, end);
  }
}
