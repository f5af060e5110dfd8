package io.lodestone.relocation.host;

import com.google.common.collect.Sets;
import com.google.common.net.InetAddresses;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.units.AgentUnit;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * An established connection of a machine. Both ends are {@code address:port}.
 *
 * @param program empty if unknown
 * @param managed whether it belongs to etcd, the migration or the agent's unit, which nobody has to
 *     move
 */
public record TcpConnection(String local, String remote, String program, boolean managed) {
  private static final int CONNECT_TIMEOUT_MILLIS = 5000;

  /** An established connection in the kernel's table: both ends in hex, and the socket's inode. */
  private static final Pattern LINE =
      Pattern.compile(
          "(?m)^ *\\d+: ((?:\\p{XDigit}{8}|\\p{XDigit}{32}):\\p{XDigit}{4}) ((?:\\p{XDigit}{8}|\\p{XDigit}{32}):\\p{XDigit}{4}) 01(?: +\\S+){5} +(\\d+)");

  private record Owner(String program, boolean managed) {}

  /** Lists the connections of a machine from or to these ports. */
  public static List<TcpConnection> list(Machine machine, List<Integer> ports) throws IOException {
    return list(machine, "/proc/net", ports);
  }

  /** The same for the network namespace whose tables are in this folder. */
  static List<TcpConnection> list(Machine machine, String folder, List<Integer> ports)
      throws IOException {
    String tables =
        machine.text(folder + "/tcp").orElse("") + machine.text(folder + "/tcp6").orElse("");
    List<MatchResult> lines =
        LINE.matcher(tables)
            .results()
            .filter(
                line -> ports.contains(port(line.group(1))) || ports.contains(port(line.group(2))))
            .toList();
    Map<String, Owner> owners = lines.isEmpty() ? Map.of() : owners(machine);
    List<TcpConnection> found = new ArrayList<>();
    for (MatchResult line : lines) {
      Owner owner = owners.getOrDefault("socket:[" + line.group(3) + "]", new Owner("", false));
      found.add(
          new TcpConnection(
              end(line.group(1)), end(line.group(2)), owner.program(), owner.managed()));
    }
    return found;
  }

  private static int port(String hex) {
    return HexFormat.fromHexDigits(hex, hex.indexOf(':') + 1, hex.length());
  }

  /** An IPv4 address is spelled alike whether its socket is one of IPv4 or of IPv6. */
  private static String end(String hex) throws IOException {
    ByteBuffer address = ByteBuffer.allocate(hex.indexOf(':') / 2).order(ByteOrder.nativeOrder());
    for (int at = 0; address.hasRemaining(); at += 8) {
      address.putInt(HexFormat.fromHexDigits(hex, at, at + 8));
    }
    return InetAddresses.toUriString(InetAddress.getByAddress(address.array())) + ":" + port(hex);
  }

  /** Returns the processes by the targets of their file descriptors. */
  private static Map<String, Owner> owners(Machine machine) throws IOException {
    Set<Long> managed = managedProcesses(machine);
    Map<String, Owner> owners = new HashMap<>();
    for (String id : Sets.filter(machine.list("/proc"), name -> name.matches("\\d+"))) {
      try (DirectoryStream<Path> descriptors =
          Files.newDirectoryStream(machine.resolve("/proc/" + id + "/fd"))) {
        Owner owner =
            new Owner(
                machine.text("/proc/" + id + "/comm").orElse("").strip(),
                managed.contains(Long.valueOf(id)));
        descriptors.forEach(descriptor -> owners.put(target(descriptor), owner));
      } catch (IOException | DirectoryIteratorException e) {
        // The process has ended, or is another user's. Its connections count as clients.
      }
    }
    return owners;
  }

  private static String target(Path descriptor) {
    try {
      return Files.readSymbolicLink(descriptor).toString();
    } catch (IOException e) {
      return ""; // It was closed since it was listed.
    }
  }

  private static Set<Long> managedProcesses(Machine machine) throws IOException {
    Set<Long> managed =
        new HashSet<>(machine.processes("java", List.of("io.lodestone.cli.Lodestone", "migrate")));
    managed.add(ProcessHandle.current().pid());
    for (long agent : machine.processes("java", List.of("backup", "agent"))) {
      if (machine.text("/proc/" + agent + "/cgroup").orElse("").contains(AgentUnit.UNIT)) {
        managed.add(agent);
      }
    }
    managed.addAll(machine.processes("etcd", List.of()));
    managed.removeAll(machine.processes("etcd", List.of("start"))); // grpc-proxy and gateway
    return managed;
  }

  static String localAddressTowards(URI url) {
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(new InetSocketAddress(url.getHost(), url.getPort()), CONNECT_TIMEOUT_MILLIS);
      return InetAddresses.toUriString(socket.getLocalAddress());
    } catch (IOException e) {
      throw new LodestoneException(
          "cannot connect to " + url + ": " + FailureText.reason(e),
          "open the client and peer ports between all old and new machines",
          e);
    }
  }

  public boolean isOtherEndOf(TcpConnection other) {
    return local.equals(other.remote) && remote.equals(other.local);
  }

  public String remoteAddress() {
    return remote.substring(0, remote.lastIndexOf(':'));
  }

  public int localPort() {
    return Integer.parseInt(local.substring(local.lastIndexOf(':') + 1));
  }

  int remotePort() {
    return Integer.parseInt(remote.substring(remote.lastIndexOf(':') + 1));
  }
}
