package io.lodestone.ctl.output;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import io.lodestone.api.mvccpb.KeyValue;
import java.util.List;
import java.util.Optional;

/** Decides how users' bytes and tables are printed. */
public interface Presentation {
  /** Bytes as they are, and tables of any width, as etcdctl prints them. */
  Presentation RAW = new Presentation() {};

  /** The same with keys and values in hexadecimal. */
  Presentation HEX =
      new Presentation() {
        @Override
        public ByteString key(ByteString key) {
          return ByteString.copyFromUtf8(KeyText.hex(key));
        }

        @Override
        public Optional<ByteString> value(KeyValue row) {
          return Optional.of(key(row.getValue()));
        }
      };

  /** Any text of users inside of a line, such as the name of a role. */
  default ByteString text(ByteString text) {
    return text;
  }

  /** The line of a key. */
  default ByteString key(ByteString key) {
    return key;
  }

  /** The lines of a value, without the last line break; empty to print none. */
  default Optional<ByteString> value(KeyValue row) {
    return Optional.of(row.getValue());
  }

  default List<String> lines(TextTable table) {
    return table.boxed();
  }
}
