package io.lodestone.cli.console;

import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.process.Ending;
import io.lodestone.console.auth.PasswordLogin;
import io.lodestone.kubernetes.codec.JsonTrees;
import io.lodestone.settings.TextFile;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Implements {@code console hash-password}, which makes the {@code password-hash} of a user. */
@Command(
    name = "hash-password",
    mixinStandardHelpOptions = true,
    description = {
      "Prints the bcrypt hash of a password, for a user in the console's settings.",
      "Prompts for the password, or reads the first line of standard input."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  lodestone console hash-password",
      "  lodestone console hash-password < password.txt"
    })
public final class ConsoleHashPasswordCommand implements Callable<Ending> {
  @Mixin private final OutputOption output = new OutputOption();

  @Override
  public Ending call() {
    String hash =
        PasswordLogin.hash(
            typed().orElseGet(() -> TextFile.secret(Path.of("/dev/stdin"), "standard input")));
    output.printItem(JsonTrees.object().put("passwordHash", hash), hash);
    return Ending.COMPLETE;
  }

  /** Empty unless a person is at a terminal, which then shows nothing of the password. */
  @SuppressWarnings("SystemConsoleNull") // there is none without a terminal, but for JDK 22 to 24
  private static Optional<String> typed() {
    return Optional.ofNullable(System.console())
        .map(terminal -> terminal.readPassword("Password: "))
        .map(String::new);
  }
}
