package io.lodestone.ctl.shell;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import io.lodestone.api.tree.TreeEntry;
import io.lodestone.api.tree.TreeLevel;
import io.lodestone.ctl.command.CommandNode;
import io.lodestone.ctl.command.CommandPath;
import io.lodestone.ctl.command.CommandRunner;
import io.lodestone.ctl.command.FailureReport;
import io.lodestone.ctl.command.GlobalFlags;
import io.lodestone.ctl.command.Invocation;
import io.lodestone.ctl.syntax.Argument;
import io.lodestone.ctl.syntax.CtlFlag;
import io.lodestone.ctl.syntax.CtlFlags;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jline.reader.Candidate;
import org.jline.reader.Completer;
import org.jline.reader.LineReader;
import org.jline.reader.ParsedLine;

/**
 * Completes commands and flags by their definitions, and keys by one level of the tree at a time.
 * Runs on the shell's thread.
 */
final class ShellCompleter implements Completer {
  private static final int MOST_KEYS = 200;
  private static final String TIMEOUT = "2s";

  /** How many of each command's first operands are keys. */
  private static final Map<String, Integer> KEY_OPERANDS =
      Map.of("get", 2, "del", 2, "watch", 2, "put", 1, "ls", 1, "cd", 1);

  private final CommandRunner runner;
  private final Supplier<CtlFlags> defaults;
  private final ShellStyle style;

  ShellCompleter(CommandRunner runner, Supplier<CtlFlags> defaults, ShellStyle style) {
    this.runner = runner;
    this.defaults = defaults;
    this.style = style;
  }

  @Override
  public void complete(LineReader reader, ParsedLine line, List<Candidate> candidates) {
    int unused = FailureReport.exitCodeOf(() -> candidates.addAll(candidates(line)), runner.host());
  }

  private List<Candidate> candidates(ParsedLine line) throws IOException, InterruptedException {
    List<Argument> before =
        line.words().subList(0, line.wordIndex()).stream().map(ShellWords::argument).toList();
    String typed = line.word().substring(0, line.wordCursor());
    CommandPath path = CommandPath.find(runner.root(), before);
    if (!before.isEmpty() && path.takesNextWord(Iterables.getLast(before))) {
      return List.of();
    }
    if (typed.startsWith("-")) {
      return words(path.flags().stream().map(CtlFlag::toString), typed);
    }
    if (path.name().equals("help")) {
      path = CommandPath.find(runner.root(), path.rest());
    }
    if (!path.command().children().isEmpty()) {
      return words(path.command().children().stream().map(CommandNode::name), typed);
    }
    if (!KEY_OPERANDS.containsKey(path.name()) || before.get(0).text().equals("help")) {
      return List.of();
    }
    Invocation call =
        runner.parse(before, defaults.get().with(GlobalFlags.COMMAND_TIMEOUT, TIMEOUT));
    // A password cannot be asked for in the middle of a line.
    boolean possible =
        call.operands().size() < KEY_OPERANDS.get(path.name())
            && !path.parse().flags().has(GlobalFlags.USER);
    return possible ? keys(call, typed) : List.of();
  }

  private static List<Candidate> words(Stream<String> known, String typed) {
    return known.filter(word -> word.startsWith(typed)).map(Candidate::new).toList();
  }

  private List<Candidate> keys(Invocation call, String typed)
      throws IOException, InterruptedException {
    ByteString prefix = style.key(ShellWords.argument(typed).bytes());
    int nameStart = ShellStyle.folderOf(prefix).size();
    boolean onlyFolders = Set.of("cd", "ls").contains(call.path().name());
    TreeLevel level = call.view().level(prefix, MOST_KEYS);
    List<Candidate> candidates = new ArrayList<>();
    for (TreeEntry entry : level.entries()) {
      if (entry.folder() || !onlyFolders) {
        String name =
            entry.path().size() == nameStart ? "." : KeyText.of(entry.path().substring(nameStart));
        candidates.add(
            candidate(
                typed + rest(typed, entry.path().substring(prefix.size())), name, entry.folder()));
      }
    }
    if (level.next().isPresent()) {
      // Keeps JLine from adding what only the first keys have in common.
      candidates.add(candidate(typed, "(more)", true));
    }
    return candidates;
  }

  /** A dash needs its escape only at the beginning of a word. */
  private static String rest(String typed, ByteString bytes) {
    return typed.isEmpty()
        ? ShellWords.typed(bytes)
        : ShellWords.typed(bytes).replaceFirst("^\\\\x2d", "-");
  }

  /**
   * @param open whether more may follow, so that no blank is added
   */
  private static Candidate candidate(String value, String shown, boolean open) {
    return new Candidate(value, shown, null, null, null, null, !open);
  }
}
