package io.lodestone.relocation.host;

import com.google.common.base.Strings;
import com.google.common.net.InetAddresses;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.restore.machine.AgentUnit;
import io.lodestone.restore.machine.Machine;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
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
  private static final Pattern LINE =
      Pattern.compile(
          "(?m)^\\d+ +\\d+ +(\\S+:\\d+) +(\\S+:\\d+)(?: +users:\\(\\(\"(.*?)\",pid=(\\d{1,18}))?");

  /** Lists the connections of a machine. */
  public static List<TcpConnection> list(Machine machine) throws IOException, InterruptedException {
    Machine.Outcome sockets = machine.run("ss", "-tnp", "state", "established");
    sockets.requireSuccess();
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
    return parse(sockets.output(), managed);
  }

  static List<TcpConnection> parse(String sockets, Set<Long> managed) {
    return LINE.matcher(sockets)
        .results()
        .map(
            line ->
                new TcpConnection(
                    plain(line.group(1)),
                    plain(line.group(2)),
                    Strings.nullToEmpty(line.group(3)),
                    line.group(4) != null && managed.contains(Long.valueOf(line.group(4)))))
        .toList();
  }

  /** Both ends must spell an IPv4 address alike, even if one has an IPv6 socket. */
  private static String plain(String end) {
    return end.replaceFirst("^\\[?::ffff:([\\d.]+)]?", "$1");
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
}
