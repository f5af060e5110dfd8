package io.lodestone.restore.recover;

import io.lodestone.api.Consent;
import io.lodestone.client.ClientRemedy;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.restore.RestoreTarget;
import io.lodestone.restore.machine.HostMap;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.member.SurveyRequest;
import io.lodestone.restore.peers.MemberLogin;
import io.lodestone.restore.plan.RecoveryListener;
import io.lodestone.settings.InvalidConfigException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What the caller of a {@link Recovery} has chosen; its setters document the fields. */
final class RecoveryOptions {
  final RecoverySource source;
  RecoveryTarget target = RecoveryTarget.NEWEST;
  String askedAs = "";
  Machine machine = Machine.local();
  Map<String, List<String>> remoteCommands = Map.of();
  Optional<String> installation = Optional.empty();
  Optional<List<MemberSpec>> members = Optional.empty();
  MemberLogin login = MemberLogin.NONE;
  Optional<RestoreTarget.StoreFormat> storeFormat = Optional.empty();
  Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
  Duration quorumTimeout = Duration.ofMinutes(30);
  boolean replacesRunning;
  boolean dropsLeasedKeys;
  boolean resetsRootPassword;
  boolean replacesFiles;
  Consent consent = Consent.NONE;
  HostMap map = HostMap.NONE;
  boolean restoresAgent = true;
  Optional<Path> agentKeyset = Optional.empty();
  RecoveryListener listener = new RecoveryListener() {};

  Optional<Environment> standIn = Optional.empty();

  RecoveryOptions(RecoverySource source) {
    this.source = source;
  }

  Environment environment() {
    return standIn.orElseGet(() -> new SystemEnvironment(storeFormat));
  }

  /** Fails with a hint if root is to get a new password, and the login has none. */
  Optional<String> newRootPassword() {
    if (!resetsRootPassword) {
      return Optional.empty();
    }
    if (!login.user().equals(Optional.of("root")) || login.password().isEmpty()) {
      throw new InvalidConfigException(
              "root's new password is missing",
              "name the user root, and give the password that it is to get")
          .remediedBy(ClientRemedy.LOGIN);
    }
    return Optional.of(login.password());
  }

  HostOptions hostOptions() {
    MemberLogin given = resetsRootPassword ? login.replacingSaved() : login;
    return new HostOptions(
        new SurveyRequest(installation, List.of(), given, replacesFiles, map),
        restoresAgent,
        agentKeyset);
  }
}
