package io.lodestone.ctl.shell;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import io.lodestone.ctl.command.CommandStyle;
import io.lodestone.ctl.command.Invocation;
import io.lodestone.ctl.output.Presentation;
import java.util.function.IntSupplier;

/**
 * Reads keys relative to the shell's folder, and prints for a person. The folder is confined to the
 * shell's thread.
 */
final class ShellStyle implements CommandStyle {
  private static final ByteString SLASH = ByteString.copyFromUtf8("/");
  private static final ByteString UP = ByteString.copyFromUtf8("../");

  private final IntSupplier columns;

  /**
   * Empty for the top, which has all keys, also those that begin with no slash. Else it ends with a
   * slash.
   */
  private ByteString folder = ByteString.EMPTY;

  ShellStyle(IntSupplier columns) {
    this.columns = columns;
  }

  ByteString folder() {
    return folder;
  }

  void enter(ByteString other) {
    folder = other;
  }

  int columns() {
    return columns.getAsInt();
  }

  @Override
  public ByteString key(ByteString typed) {
    if (typed.startsWith(SLASH)) {
      return typed;
    }
    ByteString base = folder;
    ByteString rest = typed;
    while (rest.startsWith(UP) && !base.isEmpty()) {
      base = folderOf(base.substring(0, base.size() - 1));
      rest = rest.substring(UP.size());
    }
    return base.concat(rest);
  }

  /** The folder that a path of {@code ls} or {@code cd} names, with or without its last slash. */
  ByteString folder(ByteString path) {
    return path.isEmpty() || path.toStringUtf8().equals(".")
        ? folder
        : key(path.endsWith(SLASH) ? path : path.concat(SLASH));
  }

  /** The key up to its last slash. */
  static ByteString folderOf(ByteString key) {
    return key.substring(0, key.toString(ISO_8859_1).lastIndexOf('/') + 1);
  }

  @Override
  public boolean isForPeople() {
    return true;
  }

  @Override
  public Presentation presentation(Invocation call) {
    return new ShellPresentation(call, columns());
  }
}
