package io.lodestone.ctl.shell;

import com.google.common.base.Strings;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.ctl.command.GlobalFlags;
import io.lodestone.ctl.command.Invocation;
import io.lodestone.ctl.exit.CtlFailure;
import io.lodestone.ctl.keys.CtlGet;
import io.lodestone.ctl.output.Presentation;
import io.lodestone.ctl.output.TextTable;
import io.lodestone.kubernetes.print.KubectlYaml;
import io.lodestone.kubernetes.print.SecretMask;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jline.utils.AttributedString;

/**
 * Shows keys and values as {@code backup get} does, Kubernetes' objects as YAML, and tables within
 * the terminal's width.
 */
final class ShellPresentation implements Presentation {
  private static final int LEAST_VALUE_COLUMNS = 8;

  private final Invocation call;
  private final int columns;

  ShellPresentation(Invocation call, int columns) {
    this.call = call;
    this.columns = columns;
  }

  @Override
  public ByteString text(ByteString text) {
    return ByteString.copyFromUtf8(KeyText.ofValue(text));
  }

  @Override
  public ByteString key(ByteString key) {
    return call.flags().isOn(GlobalFlags.HEX)
        ? HEX.key(key)
        : ByteString.copyFromUtf8(KeyText.of(key));
  }

  @Override
  public Optional<ByteString> value(KeyValue row) {
    boolean deleted = row.getVersion() == 0;
    if (deleted || call.flags().isOn(CtlGet.KEYS_ONLY)) {
      return Optional.empty();
    }
    return call.flags().isOn(GlobalFlags.HEX)
        ? HEX.value(row)
        : Optional.of(yaml(row).orElseGet(() -> text(row.getValue())));
  }

  private Optional<ByteString> yaml(KeyValue row) {
    if (call.flags().isOn(GlobalFlags.RAW)) {
      return Optional.empty();
    }
    try {
      return call.view()
          .decode(row)
          .map(
              value ->
                  call.flags().isOn(GlobalFlags.SHOW_SECRETS)
                      ? SecretMask.revealed(value)
                      : SecretMask.masked(value))
          .map(object -> ByteString.copyFromUtf8(KubectlYaml.of(object).replaceFirst("\n\\z", "")));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CtlFailure(CtlFailure.INTERRUPTED, "interrupted", e);
    }
  }

  /** A table that is too wide is shown row after row, with a line for each cell. */
  @Override
  public List<String> lines(TextTable table) {
    List<List<String>> rows =
        table.rows().stream().map(row -> row.stream().map(KeyText::visible).toList()).toList();
    List<String> boxed = new TextTable(table.header(), rows).boxed();
    if (TextTable.width(boxed.get(0)) <= columns) {
      return boxed;
    }
    int indent = table.header().stream().mapToInt(String::length).max().orElseThrow() + 2;
    List<String> lines = new ArrayList<>();
    for (List<String> row : rows) {
      if (!lines.isEmpty()) {
        lines.add("");
      }
      for (int i = 0; i < row.size(); i++) {
        String label = table.header().get(i).toUpperCase(Locale.ROOT);
        for (String piece : pieces(row.get(i), Math.max(LEAST_VALUE_COLUMNS, columns - indent))) {
          lines.add((Strings.padEnd(label, indent, ' ') + piece).stripTrailing());
          label = "";
        }
      }
    }
    return lines;
  }

  private static List<String> pieces(String cell, int width) {
    return new AttributedString(cell)
        .columnSplitLength(width).stream().map(Object::toString).toList();
  }
}
