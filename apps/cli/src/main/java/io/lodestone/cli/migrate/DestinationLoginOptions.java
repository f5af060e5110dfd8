package io.lodestone.cli.migrate;

import io.lodestone.cli.option.SettingsFile;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.ClusterLogin;
import io.lodestone.client.ClusterSide;
import io.lodestone.client.Credentials;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.settings.SettingsGroup;
import io.lodestone.tls.SecretSource;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Option;

/** The options for a login that only the destination gets. */
@NullMarked
final class DestinationLoginOptions implements SettingsFile.Section {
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

  private ClusterLogin inFile = ClusterLogin.NONE;

  @Override
  public void read(SettingsGroup file) {
    inFile = ClusterLogin.readAsOptions(file, "to-user", "to-password-file", Optional.empty());
  }

  /** Returns what the options and the command's own file say. */
  ClusterLogin given() {
    return ClusterLogin.of(user, "--to-user", passwordFile.map(SecretSource.InFile::new))
        .or(inFile);
  }

  /** Replaces the login that {@code destination} has from {@code --user}, if another is given. */
  ClientOptions applyTo(ClientOptions destination) {
    return apply(given(), destination);
  }

  static ClientOptions apply(ClusterLogin own, ClientOptions inherited) {
    return login(own, inherited)
        .toCredentials(Map.of())
        .map(inherited::withCredentials)
        .orElse(inherited)
        .forSide(ClusterSide.DESTINATION);
  }

  private static ClusterLogin login(ClusterLogin own, ClientOptions inherited) {
    if (own.password().isEmpty() && own.user().isPresent()) {
      throw new InvalidConfigException(
          "user " + own.user().get() + " of the destination needs a password",
          "pass --to-password-file");
    }
    // Taken as a name, USER:PASSWORD would put the password into migration.yaml.
    if (own.user().filter(name -> name.contains(":")).isPresent()) {
      throw new InvalidConfigException(
          "--to-user and --to-password-file both give a password",
          "give --to-user only the user's name");
    }
    if (own.password().isEmpty() || own.user().isPresent()) {
      return own;
    }
    String user =
        inherited
            .credentials()
            .map(Credentials::user)
            .orElseThrow(
                () ->
                    new InvalidConfigException(
                        "--to-password-file needs a user", "pass --to-user"));
    return new ClusterLogin(Optional.of(user), "the source's login", own.password());
  }
}
