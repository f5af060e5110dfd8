package io.lodestone.cli.migrate;

import io.lodestone.client.ClientOptions;
import io.lodestone.client.ClusterSide;
import io.lodestone.client.Credentials;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.tls.ReloadingSecret;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Option;

/** The options for a login that only the destination gets. */
@NullMarked
final class DestinationLoginOptions {
  @Option(
      names = "--to-user",
      paramLabel = "USER[:PASSWORD]",
      description = "user to log in as at the destination; default: --user, with its password")
  private Optional<String> user = Optional.empty();

  @Option(
      names = "--to-password-file",
      paramLabel = "FILE",
      description = "file whose first line is the password for the destination")
  private Optional<Path> passwordFile = Optional.empty();

  /** Replaces the login that {@code destination} has from {@code --user}, if another is given. */
  ClientOptions applyTo(ClientOptions destination) {
    return passwordFile
        .map(file -> new Credentials(name(destination), ReloadingSecret.inFile(file)))
        .or(() -> user.map(DestinationLoginOptions::withInlinePassword))
        .map(destination::withCredentials)
        .orElse(destination)
        .forSide(ClusterSide.DESTINATION);
  }

  private String name(ClientOptions destination) {
    // Taken as a name, USER:PASSWORD would put the password into migration.yaml.
    if (user.filter(name -> name.contains(":")).isPresent()) {
      throw new InvalidConfigException(
          "--to-user and --to-password-file both give a password",
          "give --to-user only the user's name");
    }
    return user.or(() -> destination.credentials().map(Credentials::user))
        .orElseThrow(
            () -> new InvalidConfigException("--to-password-file needs a user", "pass --to-user"));
  }

  private static Credentials withInlinePassword(String user) {
    return Credentials.of(user, Optional.empty())
        .orElseThrow(
            () ->
                new InvalidConfigException(
                    "user " + user + " of the destination needs a password",
                    "pass --to-password-file"));
  }
}
