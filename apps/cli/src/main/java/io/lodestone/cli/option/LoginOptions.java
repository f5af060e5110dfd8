package io.lodestone.cli.option;

import io.lodestone.client.Credentials;
import io.lodestone.ctl.command.GlobalFlags;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.tls.ReloadingSecret;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/**
 * The options for the user and password of a cluster. The password can be given in the same way as
 * to etcdctl, or in ways that hide it from other users of the machine.
 */
final class LoginOptions {
  private static final String VARIABLE = "LODESTONE_PASSWORD";

  @Option(
      names = "--user",
      paramLabel = "USER[:PASSWORD]",
      description =
          "user to log in as; backups and replicas need the root role if authentication is"
              + " enabled")
  private Optional<String> user = Optional.empty();

  @Option(
      names = "--password",
      paramLabel = "PASSWORD",
      description =
          "the password; other users of this machine can see it, so prefer --password-file")
  private Optional<String> password = Optional.empty();

  @Option(
      names = "--password-file",
      paramLabel = "FILE",
      description = "file whose first line is the password; otherwise LODESTONE_PASSWORD is read")
  private Optional<Path> passwordFile = Optional.empty();

  /**
   * The user's name may be followed by a colon and the password, unless an option gives the
   * password.
   */
  Optional<Credentials> credentials(EtcdctlVariables variables) {
    if (user.isEmpty()) {
      return Optional.empty();
    }
    return withPasswordFile(user.get())
        .or(() -> Credentials.of(user.get(), password))
        .or(() -> Optional.of(new Credentials(user.get(), ofEnvironment(variables))));
  }

  /** The login of {@code ETCDCTL_USER}; empty if there is none, or no password for it. */
  Optional<Credentials> credentialsOf(EtcdctlVariables variables) {
    Optional<String> name = variables.text(GlobalFlags.USER);
    if (name.isEmpty()) {
      return Optional.empty();
    }
    Optional<Credentials> login =
        withPasswordFile(name.get())
            .or(
                () ->
                    Credentials.of(
                        name.get(), password.or(() -> variables.text(GlobalFlags.PASSWORD))));
    if (login.isEmpty()) {
      EtcdctlVariables.ignore(GlobalFlags.USER, "no password is set for it");
    }
    return login;
  }

  private Optional<Credentials> withPasswordFile(String name) {
    return passwordFile.map(file -> new Credentials(name, ReloadingSecret.inFile(file)));
  }

  private String ofEnvironment(EtcdctlVariables variables) {
    return Optional.ofNullable(System.getenv(VARIABLE))
        .filter(password -> !password.isEmpty())
        .or(
            () ->
                variables
                    .text(GlobalFlags.PASSWORD)
                    .filter(
                        any ->
                            variables
                                .text(GlobalFlags.USER)
                                .map(user.orElseThrow()::equals)
                                .orElse(true)))
        .orElseThrow(
            () ->
                new InvalidConfigException(
                    "user " + user.orElseThrow() + " needs a password",
                    "pass --password-file, or set " + VARIABLE));
  }
}
