package io.lodestone.ctl.output;

import com.google.protobuf.Message;
import io.lodestone.api.etcdserverpb.ResponseHeader;
import io.lodestone.ctl.exit.CtlFailure;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The result of a command, in each of the formats that etcdctl has for it. Confined to one thread.
 */
public final class CtlReply {
  private final Map<OutputFormat, Consumer<CtlOutput>> forms = new EnumMap<>(OutputFormat.class);

  /** A reply whose JSON and protobuf are those of a response. */
  public static CtlReply of(Message response) {
    return new CtlReply().json(response).protobuf(response);
  }

  /** Sets the format {@code simple} to one line. */
  public CtlReply line(Object... parts) {
    return simple(out -> out.line(parts));
  }

  public CtlReply simple(Consumer<CtlOutput> form) {
    return with(OutputFormat.SIMPLE, form);
  }

  public CtlReply fields(Consumer<CtlOutput> form) {
    return with(OutputFormat.FIELDS, form);
  }

  /** Sets the format {@code fields} to the header and nothing else. */
  public CtlReply fields(ResponseHeader header) {
    return fields(out -> out.headerFields(header));
  }

  /** Sets the format {@code fields} to the header, followed by {@code rest}. */
  public CtlReply fields(ResponseHeader header, Consumer<CtlOutput> rest) {
    return fields(
        out -> {
          out.headerFields(header);
          rest.accept(out);
        });
  }

  /**
   * Sets the format {@code json}.
   *
   * @param value anything that {@link GoJson} writes
   */
  public CtlReply json(Object value) {
    return with(
        OutputFormat.JSON,
        out -> {
          GoJson.write(value, out);
          out.text("\n");
        });
  }

  public CtlReply protobuf(Message message) {
    return with(OutputFormat.PROTOBUF, out -> out.bytes(message.toByteString()));
  }

  /**
   * Sets the format {@code table}, and {@code simple} to the rows with commas between the cells.
   */
  public CtlReply table(TextTable table) {
    return with(OutputFormat.TABLE, out -> out.table(table))
        .simple(out -> table.rows().forEach(row -> out.line(String.join(", ", row))));
  }

  private CtlReply with(OutputFormat format, Consumer<CtlOutput> form) {
    forms.put(format, form);
    return this;
  }

  public boolean has(OutputFormat format) {
    return forms.containsKey(format);
  }

  public void print(OutputFormat format, CtlOutput out) {
    if (!has(format)) {
      throw new CtlFailure(CtlFailure.UNSUPPORTED, format + " not supported as output format");
    }
    forms.get(format).accept(out);
  }
}
