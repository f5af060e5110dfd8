package io.lodestone.ctl.command;

import com.google.common.base.Strings;
import io.lodestone.ctl.syntax.Argument;
import io.lodestone.ctl.syntax.CtlFlag;
import io.lodestone.ctl.syntax.CtlFlags;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** Prints the help of a command from its definition. */
public final class HelpText {
  /** The command {@code help}. */
  public static final CommandNode COMMAND =
      CommandNode.command("help [COMMAND]", "Prints the help of a command.", HelpText::run)
          .reaching(CommandNode.Reach.NOTHING);

  private static final List<String> EXAMPLES =
      List.of(
          "alias etcdctl='lodestone ctl'",
          "lodestone ctl --endpoints 10.0.0.1:2379 get --prefix /config/",
          "lodestone ctl --endpoints 10.0.0.1:2379 --repository s3://backups/prod      # opens the shell");

  private HelpText() {}

  private static void run(Invocation call) {
    print(
        CommandPath.find(
            call.path().nodes().get(0), call.operands().stream().map(Argument::of).toList()),
        call);
  }

  static boolean isRequested(CtlFlags flags) {
    return flags.isOn(GlobalFlags.HELP) || flags.isOn(GlobalFlags.HELP_ALL);
  }

  public static void print(CommandPath path, Invocation call) {
    CommandNode command = path.command();
    String program = call.style().isForPeople() ? "" : "lodestone ctl ";
    List<String> lines = new ArrayList<>();
    lines.add(
        "Usage: " + (program + (path.name() + " " + command.operands()).strip()) + " [FLAGS]");
    lines.add(command.summary());
    section(lines, "Commands:", command.children(), CommandNode::name, CommandNode::summary);
    boolean isRoot = path.name().isEmpty();
    boolean showsAll = isRoot || call.flags().isOn(GlobalFlags.HELP_ALL);
    List<CtlFlag> flags =
        path.flags().stream()
            .filter(flag -> showsAll || !GlobalFlags.all().contains(flag))
            .toList();
    section(lines, "Flags:", flags, HelpText::label, HelpText::meaning);
    lines.add("");
    if (!showsAll) {
      lines.add("'" + program + "help' lists the flags that all commands have.");
    } else if (isRoot && !program.isEmpty()) {
      lines.add("Examples:");
      EXAMPLES.forEach(example -> lines.add("  " + example));
    }
    call.println(String.join("\n", lines).strip());
  }

  private static <T> void section(
      List<String> lines,
      String heading,
      List<T> items,
      Function<T, String> label,
      Function<T, String> text) {
    if (items.isEmpty()) {
      return;
    }
    int width = items.stream().map(label).mapToInt(String::length).max().orElseThrow();
    lines.add("");
    lines.add(heading);
    items.forEach(
        item ->
            lines.add("  " + Strings.padEnd(label.apply(item), width + 2, ' ') + text.apply(item)));
  }

  private static String label(CtlFlag flag) {
    return (flag.letter().isEmpty() ? "    " : "-" + flag.letter() + ", ") + flag;
  }

  private static String meaning(CtlFlag flag) {
    return flag.help()
        + (Set.of("", "0", "false").contains(flag.byDefault())
            ? ""
            : "; default: " + flag.byDefault());
  }
}
