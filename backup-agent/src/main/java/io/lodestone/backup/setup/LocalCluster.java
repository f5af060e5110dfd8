package io.lodestone.backup.setup;

import io.lodestone.client.ClientOptions;
import io.lodestone.client.ClientRemedy;
import io.lodestone.client.Endpoint;
import io.lodestone.client.TlsOptions;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.find.InstallationFinder;
import io.lodestone.restore.machine.platform.MemberDescription;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;

/**
 * The cluster of which this machine runs a member, as that member's settings tell. Immutable.
 *
 * @param kind who has set the member up
 */
public record LocalCluster(Installation.Kind kind, ClientOptions member) {

  /**
   * Fails with a hint if the machine has no member, or several and nothing says which is the main
   * one.
   *
   * @param named {@code kubeadm}, or the name of a systemd unit
   */
  public static LocalCluster find(Machine machine, Optional<String> named)
      throws IOException, InterruptedException {
    return of(machine, new InstallationFinder(machine).describeMain(named));
  }

  /**
   * Returns the member of this machine that is among these endpoints. Empty if there is none, or if
   * this user may not read its data, and so could not keep its files.
   */
  public static Optional<LocalCluster> among(Machine machine, List<Endpoint> endpoints)
      throws IOException, InterruptedException {
    return new InstallationFinder(machine)
        .forCluster(endpoints.stream().map(Endpoint::toString).toList()).allInCluster().stream()
            .filter(
                member -> Files.isReadable(machine.resolve(member.installation().dataDirectory())))
            .findFirst()
            .map(member -> described(machine, member.installation()));
  }

  /** Fails with a hint if the member's certificate cannot be verified. */
  public static LocalCluster of(Machine machine, MemberDescription member) {
    if (member.installation().access().selfSigned()) {
      throw new InvalidConfigException(
              "the member uses a self-signed certificate, which cannot be verified",
              "specify its endpoint, and turn off certificate verification")
          .remediedBy(ClientRemedy.NAME_ENDPOINTS, ClientRemedy.SKIP_VERIFICATION);
    }
    return described(machine, member.installation());
  }

  /** Leaves it to the caller to turn verification off for a self-signed certificate. */
  static LocalCluster described(Machine machine, Installation found) {
    Installation.ClientAccess access = found.access();
    ClientOptions plain = ClientOptions.of(access.endpoint());
    TlsOptions tls =
        new TlsOptions(
            access.caFile().map(machine::resolve),
            access.certificateFile().map(machine::resolve),
            access.keyFile().map(machine::resolve),
            Optional.empty(),
            false);
    return new LocalCluster(
        found.kind(), plain.endpoints().get(0).tls() ? plain.withTls(tls) : plain);
  }
}
