package io.lodestone.ctl.shell;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import io.lodestone.api.tree.TreeEntry;
import io.lodestone.api.tree.TreeLevel;
import io.lodestone.ctl.command.CommandNode;
import io.lodestone.ctl.command.Invocation;
import io.lodestone.ctl.exit.CtlFailure;
import io.lodestone.ctl.output.CtlReply;
import io.lodestone.ctl.output.TextTable;
import io.lodestone.ctl.syntax.CtlFlag;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Implements {@code ls}, {@code cd} and {@code pwd}, for which slashes divide the keys into
 * folders.
 */
final class FolderCommands {
  private static final CtlFlag LONG =
      CtlFlag.toggle("long", "a table with the revision of each key's last change").withLetter("l");
  private static final CtlFlag LIMIT =
      CtlFlag.number("limit", "at most so many entries").withDefault("1000");
  private static final int MOST_ENTRIES = 1_000_000;
  private static final int GAP = 2;

  private final ShellStyle style;

  FolderCommands(ShellStyle style) {
    this.style = style;
  }

  List<CommandNode> all() {
    return List.of(
        CommandNode.command(
                "ls [FOLDER]", "Lists the keys and folders in a folder.", this::list, LONG, LIMIT)
            .reaching(CommandNode.Reach.CLUSTER_OR_BACKUP),
        CommandNode.command(
                "cd [FOLDER]",
                "Enters a folder: keys without a first slash are then below it. Alone, leaves all folders.",
                this::enter)
            .reaching(CommandNode.Reach.CLUSTER_OR_BACKUP),
        CtlShell.local(
            "pwd", "Prints the folder.", call -> call.println(KeyText.of(style.folder()))));
  }

  private void enter(Invocation call) throws IOException, InterruptedException {
    call.requireOperands(0, 1);
    ByteString folder =
        call.operands().isEmpty() ? ByteString.EMPTY : style.folder(call.operands().get(0));
    // The way up stays open when the last key has been deleted.
    if (!style.folder().startsWith(folder) && call.view().level(folder, 1).entries().isEmpty()) {
      throw empty(folder);
    }
    style.enter(folder);
  }

  private static CtlFailure empty(ByteString folder) {
    return CtlFailure.failed("no key begins with " + KeyText.of(folder));
  }

  private void list(Invocation call) throws IOException, InterruptedException {
    call.requireOperands(0, 1);
    long limit = call.flags().number(LIMIT);
    if (limit < 1 || limit > MOST_ENTRIES) {
      throw CtlFailure.badArguments(LIMIT + " takes 1 to " + MOST_ENTRIES);
    }
    ByteString folder = style.folder(Iterables.getFirst(call.operands(), ByteString.EMPTY));
    TreeLevel level = call.view().level(folder, (int) limit);
    if (level.entries().isEmpty() && !call.operands().isEmpty()) {
      throw empty(folder);
    }
    Function<TreeEntry, String> name =
        entry ->
            KeyText.of(
                entry.path().size() == folder.size()
                    ? entry.path()
                    : entry.path().substring(folder.size()));
    if (call.flags().isOn(LONG)) {
      call.print(
          new CtlReply()
              .table(
                  new TextTable(
                      List.of("name", "mod revision"),
                      level.entries().stream()
                          .map(
                              entry ->
                                  List.of(
                                      name.apply(entry),
                                      entry.folder() ? "" : Long.toString(entry.modRevision())))
                          .toList())));
    } else if (!level.entries().isEmpty()) {
      call.println(String.join("\n", inColumns(level.entries().stream().map(name).toList())));
    }
    if (level.next().isPresent()) {
      call.printError("note:  these are the first ", limit, "; ", LIMIT, " shows more");
    }
  }

  /** Fills the terminal's width, column after column. Without a terminal, each name has a line. */
  private List<String> inColumns(List<String> names) {
    int width = names.stream().mapToInt(TextTable::width).max().orElseThrow() + GAP;
    int across = style.columns() == Integer.MAX_VALUE ? 1 : Math.max(1, style.columns() / width);
    int down = (names.size() + across - 1) / across;
    return IntStream.range(0, down)
        .mapToObj(
            row ->
                IntStream.iterate(row, i -> i < names.size(), i -> i + down)
                    .mapToObj(i -> names.get(i) + " ".repeat(width - TextTable.width(names.get(i))))
                    .collect(Collectors.joining())
                    .stripTrailing())
        .toList();
  }
}
