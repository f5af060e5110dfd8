package io.lodestone.relocation;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.backup.setup.PresentEndpoints;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.relocation.host.Host;
import io.lodestone.restore.machine.Machine;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Works out a {@link Layout} from one old member and the new machines. Stateless. */
public final class LayoutFinder {
  private LayoutFinder() {}

  /**
   * Names each new member after its machine. It gets the old ports, on the address from which it
   * reaches an old member.
   *
   * @param oldHosts if there are none, they follow from the member list, with the new hosts' user
   */
  public static Layout find(
      ClientOptions source, List<String> oldHosts, List<String> newHosts, Hosts hosts)
      throws IOException, InterruptedException {
    List<Member> members;
    try (EtcdConnection cluster = EtcdConnection.open(source)) {
      members =
          cluster.memberList().stream().sorted(Comparator.comparing(Member::getName)).toList();
    }
    String user = newHosts.get(0).replaceFirst("[^@]*$", "");
    List<String> found = new ArrayList<>();
    for (Member member : members) {
      found.add(user + hostOf(member));
    }
    List<Endpoint> endpoints = new PresentEndpoints(source).find();
    URI peer = URI.create(members.get(0).getPeerURLs(0));
    List<Layout.Target> targets = new ArrayList<>();
    for (String host : newHosts) {
      String address = hosts.ask(host, one -> one.addressTowards(peer.toString()));
      targets.add(
          new Layout.Target(
              host,
              hosts.ask(host, Host::newMachine).hostName(),
              MemberSettings.withHost(peer, address),
              MemberSettings.withHost(URI.create(endpoints.get(0).toString()), address)));
    }
    return new Layout(
        source.withEndpoints(endpoints), oldHosts.isEmpty() ? found : oldHosts, targets);
  }

  /** Whether the old members are static pods of kubeadm. */
  public static boolean isKubeadm(Layout layout, Hosts hosts)
      throws IOException, InterruptedException {
    return !OldMachines.survey(layout, hosts).controlPlanes().isEmpty();
  }

  /** Prefers a name to an address, since ssh usually knows a machine's key by its name. */
  private static String hostOf(Member member) throws IOException {
    URI peer = URI.create(member.getPeerURLs(0));
    InetAddress address = InetAddress.getByName(peer.getHost());
    if (address.isLoopbackAddress() && MemberSettings.isLocal(peer)) {
      throw new LodestoneException(
          "member "
              + member.getName()
              + " has the peer URL "
              + peer
              + ", which other machines cannot reach",
          "give it a reachable one with 'etcdctl member update' and --listen-peer-urls");
    }
    if (address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null) {
      return Machine.local().hostName();
    }
    return resolvesTo(member.getName(), address) ? member.getName() : MemberSettings.hostOf(peer);
  }

  private static boolean resolvesTo(String name, InetAddress address) {
    try {
      return List.of(InetAddress.getAllByName(name)).contains(address);
    } catch (UnknownHostException e) {
      return false; // A member's name need not be that of a machine.
    }
  }
}
