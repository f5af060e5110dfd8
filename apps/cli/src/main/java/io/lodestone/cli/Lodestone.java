package io.lodestone.cli;

import com.google.common.collect.Iterables;
import io.lodestone.api.BuildInfo;
import io.lodestone.api.DnsCacheSettings;
import io.lodestone.api.LodestoneException;
import io.lodestone.cli.backup.BackupAgentCommand;
import io.lodestone.cli.ctl.CtlCommand;
import io.lodestone.cli.option.CommandAccess;
import io.lodestone.cli.option.Converters;
import io.lodestone.cli.output.HelpPage;
import io.lodestone.cli.output.TerminalText;
import io.lodestone.cli.output.WrappingWriter;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.process.ExitCodes;
import io.lodestone.cli.process.LogStyle;
import io.lodestone.cli.process.Program;
import io.lodestone.cli.process.Shutdown;
import io.lodestone.cli.process.StandardOutput;
import io.lodestone.client.ProcessEventLoop;
import io.lodestone.repository.objects.AwsHttpClients;
import io.lodestone.restore.access.AccessResolver;
import io.lodestone.restore.access.SettingsLocation;
import io.lodestone.settings.HttpProxy;
import io.lodestone.settings.SmartPunctuation;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.RunLast;

/**
 * The program itself: finds the command in the arguments and runs it. Turns a failure into a
 * message, a hint and an exit code.
 */
@Command(
    name = "lodestone",
    mixinStandardHelpOptions = true,
    versionProvider = Lodestone.Version.class,
    description =
        "Backs up, restores and migrates etcd clusters, and runs an etcd-compatible store.",
    synopsisSubcommandLabel = "COMMAND",
    footerHeading = "%nExamples:%n",
    footer = {
      "  lodestone demo",
      "  lodestone init s3://backups/prod --service",
      "  lodestone status",
      "  lodestone console",
      "  lodestone store --data-dir /var/lib/lodestone/m1",
      "  lodestone backup run --endpoints 10.0.0.1:2379 --repository s3://backups/prod --keyset keyset.json",
      "  lodestone recover --repository s3://backups/prod --at 'before the last mass deletion'",
      "  lodestone restore --repository s3://backups/prod --at 2026-11-01T12:00:00Z \\",
      "      --initial-cluster m1=http://10.0.0.1:2380 --data-dir /var/lib/etcd-new",
      "  lodestone replica --endpoints 10.0.0.1:2379 --data-dir /var/lib/replica",
      "  lodestone migrate run --config migration.yaml",
      "  lodestone ctl --endpoints 10.0.0.1:2379 get --prefix /config/",
      "",
      "Exit codes:",
      "  0  success                         3  damage found, or verification failed",
      "  1  failed; see the hint            4  another writer holds the repository",
      "  2  usage error",
    })
public final class Lodestone implements Program {
  /** The character by which Java replaces each byte that the system's encoding does not have. */
  private static final String UNREADABLE = "\uFFFD";

  /** Commands that talk to a cluster, and whose users wait for their end. */
  private static final List<String> SHORT_LIVED_CLIENTS =
      List.of(CtlCommand.NAME, "backup snapshot", "inspect", "migrate verify", "restore", "status");

  /** Flags that make such a command of one that would run until it is stopped. */
  private static final List<String> SHORT_LIVED_FLAGS = List.of("--until-caught-up", "--once");

  private final Shutdown shutdown;
  private final SettingsLocation location;
  private Optional<AccessResolver> access = Optional.empty();

  Lodestone(Shutdown shutdown) {
    this(shutdown, SettingsLocation.here());
  }

  Lodestone(Shutdown shutdown, SettingsLocation location) {
    this.shutdown = shutdown;
    this.location = location;
  }

  /** The text of {@code --version}. Scripts take its second word for the version. */
  static final class Version implements CommandLine.IVersionProvider {
    @Override
    public String[] getVersion() {
      return new String[] {"lodestone " + BuildInfo.current()};
    }
  }

  public static void main(String[] arguments) {
    BackupAgentCommand.ignoreReloadsUntilStarted(arguments);
    LogStyle.chooseFor(RemoteCommand.jobOf(arguments));
    // The program is not translated, and libraries would write names of files with the language's
    // digits.
    Locale.setDefault(Locale.ROOT);
    DnsCacheSettings.keepShortly();
    HeapGrowthLimiter.startIfWanted();
    System.getProperties().putIfAbsent(HttpProxy.DISABLED_TUNNEL_LOGINS, "");
    System.getProperties().putIfAbsent(AwsHttpClients.PROPERTY, AwsHttpClients.NAME);
    Pacing.chooseFor(RemoteCommand.jobOf(arguments));
    if (isShortLivedClient(arguments)) {
      ProcessEventLoop.useForAllChannels();
      // That loop needs no native library, which gRPC would unpack all the same.
      System.setProperty("io.netty.transport.noNative", "true");
    }
    if (arguments.length > 0 && arguments[0].equals(CtlCommand.NAME)) {
      int code = CtlCommand.run(List.of(arguments).subList(1, arguments.length));
      ProcessEventLoop.stop();
      System.exit(code);
    }
    PrintWriter out = new PrintWriter(new StandardOutput(), false, StandardCharsets.UTF_8);
    PrintWriter err =
        new PrintWriter(
            new WrappingWriter(
                new OutputStreamWriter(System.err, StandardCharsets.UTF_8),
                TerminalText.errorWidth()),
            true);
    Shutdown shutdown = new Shutdown();
    shutdown.listen();
    int code = isUnreadable(arguments) ? refuse(err) : run(shutdown, out, err, arguments);
    ProcessEventLoop.stop();
    shutdown.exit(code);
  }

  private static boolean isShortLivedClient(String... arguments) {
    String line = String.join(" ", arguments) + " ";
    // No lambda: one that the archive of classes lacks takes the JVM 10 ms and more to link.
    for (String command : SHORT_LIVED_CLIENTS) {
      if (line.startsWith(command + " ")) {
        return true;
      }
    }
    return !Collections.disjoint(SHORT_LIVED_FLAGS, List.of(arguments));
  }

  /**
   * Whether Java could not decode an argument. A key or a prefix would then be another one, which
   * no backup has.
   */
  private static boolean isUnreadable(String... arguments) {
    return !StandardCharsets.UTF_8.name().equals(System.getProperty("native.encoding"))
        && Arrays.stream(arguments).anyMatch(argument -> argument.contains(UNREADABLE));
  }

  private static int refuse(PrintWriter err) {
    err.println(
        "error: an argument contains characters that the system's encoding cannot represent");
    err.println("hint:  use a UTF-8 locale, such as LC_ALL=C.UTF-8");
    return CommandLine.ExitCode.USAGE;
  }

  private static boolean isPasted(String argument) {
    String value = argument.startsWith("-") ? argument.replaceFirst("^[^=]*=", "") : argument;
    return SmartPunctuation.isQuoted(value) || SmartPunctuation.isDashed(argument);
  }

  @Override
  public Shutdown shutdown() {
    return shutdown;
  }

  @Override
  public SettingsLocation settingsLocation() {
    return location;
  }

  @Override
  public AccessResolver access() {
    return access.orElseThrow();
  }

  /** Completes the options of the command that is about to run. */
  void resolve(ParseResult parsed) {
    List<CommandLine> commands = parsed.asCommandLineList();
    CommandSpec command = Iterables.getLast(commands).getCommandSpec();
    boolean asksForHelp =
        commands.stream()
            .anyMatch(one -> one.isUsageHelpRequested() || one.isVersionHelpRequested());
    if (!asksForHelp
        && command.userObject() != null
        && Commands.takesSettings(command.userObject().getClass())) {
      access = Optional.of(CommandAccess.resolverFor(command, location));
      CommandAccess.complete(command, access());
    }
  }

  /**
   * Runs one command and returns its exit code: results go to {@code out}, everything else to
   * {@code err}.
   */
  static int run(Shutdown shutdown, PrintWriter out, PrintWriter err, String... arguments) {
    return run(shutdown, SettingsLocation.here(), out, err, arguments);
  }

  /** The same, with settings that are looked for elsewhere. */
  static int run(
      Shutdown shutdown,
      SettingsLocation location,
      PrintWriter out,
      PrintWriter err,
      String... arguments) {
    if (Arrays.stream(arguments).anyMatch(Lodestone::isPasted)) {
      err.println(
          "error: an argument begins with a typographic quote or dash, as word processors"
              + " insert them");
      err.println(
          "hint:  retype it with a plain \" or --; in a key, write such a character as \\u201c");
      return CommandLine.ExitCode.USAGE;
    }
    if (arguments.length > 0 && arguments[0].equals("grpc-proxy")) {
      String[] renamed = arguments.clone();
      renamed[0] = "proxy"; // etcd's command line works as it is
      return run(shutdown, location, out, err, renamed);
    }
    Lodestone program = new Lodestone(shutdown, location);
    CommandLine line = Commands.of(program, arguments);
    // The following settings also apply to all subcommands of the line.
    line.setOut(out).setErr(err);
    line.setCaseInsensitiveEnumValuesAllowed(true);
    line.setExpandAtFiles(false); // a key may begin so
    Converters.register(line, err);
    line.setHelpFactory(HelpPage::new);
    line.setUsageHelpWidth(120);
    line.setUsageHelpAutoWidth(true);
    line.setParameterExceptionHandler(new UsageErrorMessages());
    line.setExecutionExceptionHandler(new FailureMessages());
    line.setExecutionStrategy(parsed -> program.runAndPrint(parsed, out, err));
    return line.execute(arguments);
  }

  private int runAndPrint(ParseResult parsed, PrintWriter out, PrintWriter err) {
    if (ShortHelp.isRequested(parsed)) {
      ShortHelp.applyTo(parsed.commandSpec().commandLine());
    }
    try {
      resolve(parsed);
      int code = new RunLast().execute(parsed);
      out.flush();
      if (Iterables.getLast(parsed.asCommandLineList()).getExecutionResult()
          instanceof Ending ending) {
        ending.printShortfalls(err);
        return ExitCodes.of(ending);
      }
      return code;
    } catch (LodestoneException e) {
      return FailureMessages.print(e, err);
    }
  }
}
