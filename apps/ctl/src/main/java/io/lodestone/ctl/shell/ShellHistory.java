package io.lodestone.ctl.shell;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lodestone.api.RedactedAddresses;
import io.lodestone.ctl.command.FailureReport;
import io.lodestone.ctl.command.Invocation;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.PrivateFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jline.reader.impl.history.DefaultHistory;

/**
 * The lines that were typed. A line with a password is forgotten at once. The file, which only its
 * owner can read, gets no line that may have a secret: no {@code put}, no arguments of a program,
 * and no line that was not understood. Confined to the shell's thread.
 */
final class ShellHistory extends DefaultHistory {
  private static final int KEPT_LINES = 500;

  /** A longer line has a pasted value, which would take minutes to search for addresses. */
  private static final int LONGEST_LINE = 4096;

  /** For lines that are no command: the flags with passwords, and USER:PASSWORD. */
  private static final Pattern MAY_HAVE_PASSWORD =
      Pattern.compile("-\\S*(user|pass)|\\S:(?!//)\\S");

  private final Consumer<String> notes;
  private Optional<Path> file;
  private boolean loaded;

  private ShellHistory(Optional<Path> file, Consumer<String> notes) {
    this.file = file;
    this.notes = notes;
  }

  /** A history without a file. */
  static ShellHistory none() {
    return new ShellHistory(Optional.empty(), note -> {});
  }

  /**
   * @param notes is told once if the file cannot be used
   */
  static ShellHistory of(Map<String, String> environment, Consumer<String> notes) {
    Function<String, Optional<Path>> folder =
        name ->
            Optional.ofNullable(environment.get(name))
                .filter(value -> value.startsWith("/"))
                .map(Path::of);
    return new ShellHistory(
        folder
            .apply("XDG_STATE_HOME")
            .or(() -> folder.apply("HOME").map(home -> home.resolve(".local/state")))
            .map(state -> state.resolve("lodestone/ctl-history")),
        notes);
  }

  /** Called by JLine before the first line. */
  @Override
  public void load() {
    if (loaded || file.filter(Files::exists).isEmpty()) {
      return;
    }
    loaded = true;
    try {
      List<String> lines = new String(Files.readAllBytes(file.get()), UTF_8).lines().toList();
      List<String> newest = lines.subList(Math.max(0, lines.size() - KEPT_LINES), lines.size());
      newest.forEach(this::keepInMemory);
      if (lines.size() > 2 * KEPT_LINES) {
        write(String.join("\n", newest), StandardOpenOption.TRUNCATE_EXISTING);
      }
    } catch (IOException e) {
      giveUpFile(e);
    }
  }

  /** JLine would add every line, also the values that a command reads. */
  @Override
  public void add(Instant time, String line) {}

  void rememberMistake(String line) {
    if (!mayHaveSecretAddress(line) && !MAY_HAVE_PASSWORD.matcher(line).find()) {
      keepInMemory(line);
    }
  }

  void remember(String line, Invocation call) {
    String command = call.path().name();
    boolean ofUser =
        command.startsWith("user")
            && (line.contains(":")
                || call.operands().size() > 2
                || (call.operands().size() > 1 && !command.endsWith("-role")));
    if (line.isBlank()
        || line.startsWith(" ")
        || ofUser
        || call.path().parse().flags().hasSecret()
        || mayHaveSecretAddress(line)) {
      return;
    }
    keepInMemory(line);
    boolean runsProgram =
        call.dashesAt().isPresent() || (command.equals("lock") && call.operands().size() > 1);
    if (file.isEmpty()
        || command.equals("put")
        || runsProgram
        || call.path().command().action().isEmpty()) {
      return;
    }
    try {
      write(line, StandardOpenOption.APPEND);
    } catch (IOException e) {
      giveUpFile(e);
    }
  }

  private static boolean mayHaveSecretAddress(String line) {
    return line.length() > LONGEST_LINE || !RedactedAddresses.text(line).equals(line);
  }

  private void keepInMemory(String line) {
    super.add(Instant.now(), line);
  }

  private void write(String lines, StandardOpenOption how) throws IOException {
    PrivateFiles.createDirectories(DurableFiles.parent(file.orElseThrow()));
    try (OutputStream out =
        Channels.newOutputStream(
            PrivateFiles.open(
                file.get(), StandardOpenOption.CREATE, StandardOpenOption.WRITE, how))) {
      out.write((lines + "\n").getBytes(UTF_8));
    }
  }

  private void giveUpFile(IOException failure) {
    notes.accept("note:  the history is not kept: " + FailureReport.describe(failure));
    file = Optional.empty();
  }
}
