package io.lodestone.restore.machine;

import io.lodestone.restore.root.RootFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * How one member, or a control plane without one, runs on its machine. Paths are absolute.
 * Immutable.
 *
 * @param name the member's name; empty if only the backup knows it
 * @param peerUrls none if only the backup knows them
 * @param user who must own the data; empty for root
 * @param dependents Kubernetes' control plane, in the order in which it starts after the member
 */
public record Installation(
    Kind kind,
    Optional<String> name,
    List<String> peerUrls,
    String dataDirectory,
    Optional<String> walDirectory,
    Optional<String> user,
    ClientAccess access,
    Service member,
    List<Service> dependents) {
  public Installation {
    peerUrls = List.copyOf(peerUrls);
    dependents = List.copyOf(dependents);
  }

  /** The name under which a {@code Platform} is stored and shown. */
  public enum Kind {
    KUBEADM,
    SYSTEMD,
    K3S,
    RKE2,
    K0S,
    STORE,
    /** etcd runs in a container that starts after this program's, on the same volume. */
    CONTAINER,
    /**
     * Only a control plane runs here. Its etcd is elsewhere, and its data directory stays empty.
     */
    EXTERNAL,
    DOCKER;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * How a client on the machine reaches the member.
   *
   * @param selfSigned whether the member makes its own certificate, which nobody can verify
   */
  public record ClientAccess(
      String endpoint,
      Optional<String> caFile,
      Optional<String> certificateFile,
      Optional<String> keyFile,
      boolean selfSigned) {
    /**
     * A distribution's member on loopback, with the files {@code client}.crt and {@code
     * client}.key.
     */
    public static ClientAccess onLoopback(String ca, String client) {
      return new ClientAccess(
          "https://127.0.0.1:2379",
          Optional.of(ca),
          Optional.of(client + ".crt"),
          Optional.of(client + ".key"),
          false);
    }
  }

  public boolean hasMember() {
    return !(member instanceof ExternalEtcd);
  }

  /** The member's client URL, or all that a control plane without a member uses. */
  public List<String> clientUrls() {
    return member instanceof ExternalEtcd etcd ? etcd.endpoints() : List.of(access.endpoint());
  }

  /** The member if there is one, then its dependents. */
  public List<Service> services() {
    return hasMember()
        ? Stream.concat(Stream.of(member), dependents.stream()).toList()
        : dependents;
  }

  /** Fails with a hint if root would reach the member's data through another user's link. */
  public void requireNoForeignLink(Machine machine) throws IOException {
    String wal = walDirectory.orElse(dataDirectory + "/member/wal");
    RootFiles.requireNoForeignLink(machine.resolve(dataDirectory + "/member/snap/db"));
    RootFiles.requireNoForeignLink(machine.resolve(wal));
    for (String folder : List.of(wal, dataDirectory + "/member/snap")) {
      if (Files.isReadable(machine.resolve(folder))
          && RootFiles.isShared(machine.resolve(folder))) {
        for (String name : machine.list(folder)) {
          RootFiles.requireNoForeignLink(machine.resolve(folder + "/" + name));
        }
      }
    }
  }
}
