package io.lodestone.testkit;

import io.lodestone.sandbox.ProgramRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;

/**
 * Creates a network namespace for every member of a cluster, so that the network of each can fail.
 * The namespaces are numbered from 1, and are on one bridge, which this process reaches too. Needs
 * root and iproute2. Only one instance may exist on a machine at a time. Confined to one thread.
 *
 * <p>Within the namespaces, members also have host names, which lead to their current addresses.
 */
public final class MemberNetworks implements AutoCloseable {
  private static final String BRIDGE = "lodestone-t";
  private static final String NETWORK = "10.203.77.";
  private static final String CHOKED = "root tbf rate 1mbit burst 4kb limit 12kb";

  /** The folder from which {@code ip netns exec} takes the files that replace those in /etc. */
  private static final Path ETC = Path.of("/etc/netns");

  private final int size;

  /** The last byte of each member's address; none for a member that has left. */
  private final TreeMap<Integer, Integer> addresses = new TreeMap<>();

  private int lastAddress;

  /** Whether this process may make such networks. Makes one to find out. */
  public static boolean isPossible() throws InterruptedException {
    try {
      new MemberNetworks(1).close();
      return true;
    } catch (IOException e) {
      // Not root, no iproute2, or a container that may not.
      return false;
    }
  }

  public MemberNetworks(int size) throws IOException, InterruptedException {
    this.size = size;
    remove();
    try {
      make();
    } catch (IOException e) {
      remove();
      throw e;
    }
  }

  private void make() throws IOException, InterruptedException {
    run("ip", "link", "add", BRIDGE, "type", "bridge");
    run("ip", "addr", "add", gateway() + "/24", "dev", BRIDGE);
    run("ip", "link", "set", BRIDGE, "up");
    for (int id = 1; id <= size; id++) {
      run("ip", "netns", "add", name(id));
      run("ip", "link", "add", link(id), "type", "veth", "peer", "name", "eth0", "netns", name(id));
      run("ip", "link", "set", link(id), "master", BRIDGE, "up");
      run("ip", "-n", name(id), "link", "set", "eth0", "up");
      run("ip", "-n", name(id), "link", "set", "lo", "up");
      Files.createDirectories(ETC.resolve(name(id)));
      arrive(id);
    }
  }

  private static String name(int id) {
    return BRIDGE + id;
  }

  private static String link(int id) {
    return "lodet" + id;
  }

  /** The address at which the members reach this process. */
  public String gateway() {
    return NETWORK + 254;
  }

  /** The address of a member that has not left. */
  public String host(int id) {
    return NETWORK + addresses.get(id);
  }

  /** The host name that members use for this one. */
  public String hostName(int id) {
    return "m" + id + ".lodestone.test";
  }

  /** Takes the address away from a member, so that its name leads nowhere. */
  public void leave(int id) throws IOException, InterruptedException {
    run("ip", "-n", name(id), "addr", "del", host(id) + "/24", "dev", "eth0");
    addresses.remove(id);
    writeNames();
  }

  /**
   * Gives a member that has left an address that nobody had before, and lets its name lead there.
   */
  public void arrive(int id) throws IOException, InterruptedException {
    addresses.put(id, ++lastAddress);
    run("ip", "-n", name(id), "addr", "add", host(id) + "/24", "dev", "eth0");
    writeNames();
  }

  /**
   * Writes the members' host names. Overwrites the existing files, so that running processes see
   * the change.
   */
  private void writeNames() throws IOException {
    StringBuilder hosts = new StringBuilder("127.0.0.1 localhost\n");
    addresses.keySet().forEach(id -> hosts.append(host(id) + " " + hostName(id) + "\n"));
    for (int id = 1; id <= size; id++) {
      if (Files.isDirectory(ETC.resolve(name(id)))) {
        Files.writeString(ETC.resolve(name(id)).resolve("hosts"), hosts);
      }
    }
  }

  /** The words that, before a command, run it in the namespace of a member. */
  public List<String> within(int id) {
    return List.of("ip", "netns", "exec", name(id));
  }

  /** Drops everything from and to the member from now on, without an error at either end. */
  public void cut(int id) throws IOException, InterruptedException {
    run("ip", "link", "set", link(id), "down");
  }

  /** Undoes {@link #cut}. */
  public void mend(int id) throws IOException, InterruptedException {
    run("ip", "link", "set", link(id), "up");
  }

  /** Drops everything that one member sends to another, but not what the other sends back. */
  public void mute(int from, int to) throws IOException, InterruptedException {
    run("ip", "-n", name(from), "route", "add", "blackhole", host(to) + "/32");
  }

  /** Undoes {@link #mute}. */
  public void unmute(int from, int to) throws IOException, InterruptedException {
    run("ip", "-n", name(from), "route", "del", "blackhole", host(to) + "/32");
  }

  /**
   * Makes the network slow to and from the member. Packets that do not fit into a short queue are
   * lost.
   */
  public void choke(int id) throws IOException, InterruptedException {
    run(arguments("tc qdisc add dev " + link(id), CHOKED));
    run(arguments("tc -n " + name(id) + " qdisc add dev eth0", CHOKED));
  }

  /** Undoes {@link #choke}. */
  public void release(int id) throws IOException, InterruptedException {
    run(arguments("tc qdisc del dev " + link(id), "root"));
    run(arguments("tc -n " + name(id) + " qdisc del dev eth0", "root"));
  }

  private static String[] arguments(String command, String more) {
    return (command + " " + more).split(" ", -1);
  }

  private static void run(String... command) throws IOException, InterruptedException {
    ProgramRunner.run(List.of(command));
  }

  private void remove() throws IOException {
    for (int id = 1; id <= size; id++) {
      tryTo("ip", "netns", "del", name(id));
      tryTo("ip", "link", "del", link(id));
      Files.deleteIfExists(ETC.resolve(name(id)).resolve("hosts"));
      Files.deleteIfExists(ETC.resolve(name(id)));
    }
    tryTo("ip", "link", "del", BRIDGE);
  }

  /** Runs a command that may fail, since things that do not exist need not be removed. */
  private static void tryTo(String... command) throws IOException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    process.getInputStream().readAllBytes();
    process.onExit().join();
  }

  /** Removes all namespaces and the bridge. */
  @Override
  public void close() throws IOException {
    remove();
  }
}
