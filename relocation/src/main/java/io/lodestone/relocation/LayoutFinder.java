package io.lodestone.relocation;

import com.google.common.base.CharMatcher;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.backup.setup.PresentEndpoints;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.migrate.members.MemberReplacementChecks;
import io.lodestone.migrate.plan.MigrationDefaults;
import io.lodestone.migrate.plan.RoundTrip;
import io.lodestone.migrate.remedy.MigrationRemedy;
import io.lodestone.relocation.host.Addresses;
import io.lodestone.relocation.host.ClusterRef;
import io.lodestone.relocation.host.Host;
import io.lodestone.relocation.host.OldMachine;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.find.InstallationFinder;
import io.lodestone.restore.machine.find.Podman;
import io.lodestone.restore.machine.ssh.UnreachableHostsException;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Works out a {@link Layout} from one old member and the new machines. Changes nothing. Used once.
 */
public final class LayoutFinder {
  private static final Logger LOG = LoggerFactory.getLogger(LayoutFinder.class);

  private final ClientOptions source;
  private final Optional<String> installation;
  private final Hosts hosts;

  public LayoutFinder(ClientOptions source, Optional<String> installation, Hosts hosts) {
    this.source = source;
    this.installation = installation;
    this.hosts = hosts;
  }

  /**
   * Names each new member after its machine. It gets the old ports, on the address from which it
   * reaches an old member.
   *
   * @param oldHosts if there are none, they follow from the cluster, with the new hosts' user
   */
  public Layout find(List<String> oldHosts, List<String> newHosts)
      throws IOException, InterruptedException {
    List<Member> members;
    try (EtcdConnection cluster = EtcdConnection.open(source)) {
      members =
          cluster.memberList().stream().sorted(Comparator.comparing(Member::getName)).toList();
    }
    String user = newHosts.get(0).replaceFirst("[^@]*$", "");
    URI peer = URI.create(members.get(0).getPeerURLs(0));
    if (members.size() == 1 && isIsolated(peer)) {
      return forNewCluster(
          members.get(0), oldHosts.isEmpty() ? List.of(user + ownHost()) : oldHosts, newHosts);
    }
    List<String> found = new ArrayList<>();
    for (Member member : members) {
      found.add(user + hostOf(member));
    }
    List<Endpoint> endpoints = new PresentEndpoints(source).find();
    List<Layout.Target> targets = new ArrayList<>();
    for (String host : newHosts) {
      String address = hosts.ask(host, one -> one.addressTowards(peer.toString()));
      targets.add(target(host, address, peer, URI.create(endpoints.get(0).toString())));
    }
    return new Layout(
        source.withEndpoints(endpoints),
        oldHosts.isEmpty() ? withControlPlanes(found, user, endpoints) : oldHosts,
        targets,
        installation,
        /* newCluster= */ false);
  }

  /** Returns the other settings for a layout, with its directories in {@code folder}. */
  public MigrationDefaults defaults(Layout layout, Path folder)
      throws IOException, InterruptedException {
    return layout.newCluster()
        ? MigrationDefaults.ofIsolatedMember(folder)
        : MigrationDefaults.ofReplacedMembers(
            !OldMachines.survey(layout, hosts).controlPlanes().isEmpty(), folder);
  }

  /** Whether the URL is on loopback, or has a name that only the member's own network knows. */
  private static boolean isIsolated(URI peer) {
    return MemberSettings.isLocal(peer) || Addresses.of(peer.getHost()).isEmpty();
  }

  /**
   * Such a member's URLs do not say where it runs, and another etcd here must not be taken for it.
   */
  private String ownHost() throws IOException, InterruptedException {
    Machine machine = Machine.local();
    if (new InstallationFinder(machine)
        .forCluster(reference(source.endpoints()).urls())
        .allInCluster()
        .isEmpty()) {
      Podman.refuse(machine);
      throw new InvalidConfigException(
          "no member on this machine has the endpoint " + source.endpoints().get(0),
          "run this on the member's machine, and name no endpoints");
    }
    return machine.hostName();
  }

  private Layout forNewCluster(Member member, List<String> oldHosts, List<String> newHosts)
      throws IOException, InterruptedException {
    URI peer = URI.create(member.getPeerURLs(0));
    List<Layout.Target> targets = new ArrayList<>();
    for (String host : newHosts) {
      targets.add(target(host, addressOf(host, peer), peer, URI.create(member.getClientURLs(0))));
    }
    OldMachines old =
        OldMachines.survey(
            new Layout(source, oldHosts, targets, installation, /* newCluster= */ true), hosts);
    return new Layout(
        source, oldHosts, targets, Optional.of(old.model().installation()), /* newCluster= */ true);
  }

  /** Returns the address that the host's name has here, or else one of its own that answers. */
  private String addressOf(String host, URI peer) throws IOException, InterruptedException {
    List<String> addresses = new ArrayList<>(hosts.ask(host, Host::addresses));
    addresses.removeAll(Addresses.own()); // Docker's bridge has the same address everywhere.
    return addresses.stream()
        .filter(Addresses.of(host.replaceFirst(".*@", ""))::contains)
        .findFirst()
        .or(
            () ->
                addresses.stream()
                    .filter(
                        address ->
                            RoundTrip.toPort(
                                    Endpoint.parse(
                                        MemberSettings.withHost(peer, address).toString()))
                                .isPresent())
                    .findFirst())
        .orElseThrow(
            () ->
                new LodestoneException(
                    "this machine reaches none of the addresses of " + host + ": " + addresses,
                    "open its client and peer ports to this machine"));
  }

  private Layout.Target target(String host, String address, URI peer, URI client)
      throws IOException, InterruptedException {
    return new Layout.Target(
        host,
        hosts.ask(host, Host::newMachine).hostName(),
        MemberSettings.withHost(peer, address),
        MemberSettings.withHost(client, address));
  }

  private ClusterRef reference(List<Endpoint> endpoints) {
    return new ClusterRef(endpoints.stream().map(Endpoint::toString).toList(), installation);
  }

  /**
   * Adds the machines that run only an API server. One that cannot be asked is left to the user, as
   * any other client is.
   */
  private List<String> withControlPlanes(
      List<String> ofMembers, String user, List<Endpoint> endpoints)
      throws IOException, InterruptedException {
    List<String> found = new ArrayList<>(ofMembers);
    Set<String> known = new HashSet<>();
    for (String host : ofMembers) {
      try {
        known.addAll(hosts.ask(host, Host::addresses));
      } catch (UnreachableHostsException e) {
        throw new LodestoneException(
                String.valueOf(e.getMessage()),
                e.hint() + ". " + MemberReplacementChecks.LOST_MEMBER,
                e)
            .remediedBy(MigrationRemedy.REMOVE_LOST_MEMBER);
      }
    }
    for (String address : hosts.apiServerAddresses(source)) {
      if (Addresses.isLocal(address) || !Collections.disjoint(known, Addresses.of(address))) {
        continue;
      }
      String host =
          user
              + (Addresses.isThisMachine(address)
                  ? Machine.local().hostName()
                  : CharMatcher.anyOf("[]").trimFrom(address));
      try {
        OldMachine machine = hosts.ask(host, one -> one.oldMachine(reference(endpoints)));
        if (machine.apiServer() && machine.member().isEmpty()) {
          found.add(host);
        }
      } catch (LodestoneException e) {
        LOG.atWarn()
            .addKeyValue("host", host)
            .addKeyValue("reason", e.getMessage())
            .log("cannot move an API server; add its machine to source-hosts, or move it yourself");
      }
    }
    return found;
  }

  /** Prefers a name to an address, since ssh usually knows a machine's key by its name. */
  private static String hostOf(Member member) throws IOException {
    URI peer = URI.create(member.getPeerURLs(0));
    if (isIsolated(peer)) {
      throw new LodestoneException(
          "member "
              + member.getName()
              + " has the peer URL "
              + peer
              + ", which other machines cannot reach",
          "give it a reachable one with 'etcdctl member update' and --listen-peer-urls");
    }
    if (Addresses.isThisMachine(peer.getHost())) {
      return Machine.local().hostName();
    }
    return Collections.disjoint(Addresses.of(member.getName()), Addresses.of(peer.getHost()))
        ? MemberSettings.hostOf(peer)
        : member.getName();
  }
}
