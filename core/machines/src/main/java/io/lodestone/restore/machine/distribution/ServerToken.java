package io.lodestone.restore.machine.distribution;

import io.lodestone.repository.files.KeptFile;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.StartProblem;
import io.lodestone.restore.machine.units.ServerSettings;
import io.lodestone.restore.machine.units.StartFiles;
import io.lodestone.restore.machine.units.UnitFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The token that a k3s or RKE2 server is configured with. The server prefers it to {@code
 * server/token}, and stops unless it decrypts the bootstrap data in etcd. Immutable.
 *
 * @param server the directory {@code server} in its data directory
 */
record ServerToken(Machine machine, UnitFile unit, String server) {
  private static final Pattern SETTING = Pattern.compile("(?im)^[^#\\n]*token(?:.*\\\\\\n)?.*");

  /** Returns the machine's settings files whose token is no longer the kept one. */
  List<String> changedFiles(List<KeptFile> kept) throws IOException {
    List<String> settings = new ArrayList<>(ServerSettings.configFiles(machine, unit));
    settings.addAll(StartFiles.of(machine, unit));
    List<String> changed = new ArrayList<>();
    ServerSettings.setting(machine, unit, "token-file").ifPresent(changed::add);
    for (KeptFile file : kept) {
      if (settings.contains(file.path())
          && !tokenLines(file.text()).equals(tokenLines(machine.text(file.path()).orElse("")))) {
        changed.add(file.path());
      }
    }
    return changed;
  }

  private static List<String> tokenLines(String text) {
    return SETTING.matcher(text).results().map(line -> line.group().strip()).toList();
  }

  /** Empty if the configured token is the kept one, or if either is unknown. */
  Optional<StartProblem> mismatch(List<KeptFile> kept) throws IOException {
    Optional<String> tokenFile = ServerSettings.setting(machine, unit, "token-file");
    Optional<String> configured =
        tokenFile.isPresent()
            ? machine.text(tokenFile.get())
            : ServerSettings.setting(machine, unit, "token");
    return kept.stream()
        .filter(file -> Path.of(file.path()).equals(Path.of(server, "token")))
        .filter(
            file ->
                configured
                    .filter(
                        token -> !token.isBlank() && !password(token).equals(password(file.text())))
                    .isPresent())
        .findFirst()
        .map(
            file ->
                new StartProblem(
                    unit.name()
                        + " on "
                        + machine.hostName()
                        + " is configured with another token than the kept "
                        + file.path()
                        + ", so it could not decrypt its bootstrap data",
                    "set the token in its configuration to the kept one"));
  }

  /** A full token is {@code K10HASH::USER:PASSWORD}, and only the password encrypts. */
  private static String password(String token) {
    return token.strip().replaceFirst("^K10[0-9a-f]*::[^:]*:", "");
  }

  @Override
  public String toString() {
    return unit.name();
  }
}
