package io.lodestone.relocation;

import com.google.common.net.InetAddresses;
import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.concurrent.Threads;
import io.lodestone.relocation.host.Host;
import io.lodestone.relocation.host.TcpConnection;
import io.lodestone.relocation.host.ThisMachine;
import io.lodestone.restore.machine.Machine;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections to a migration's machines. Each is opened when it is needed, and again after a
 * failure. Thread-safe; the calls to one machine run one at a time.
 */
public final class SshHosts implements Hosts {
  private static final Logger LOG = LoggerFactory.getLogger(SshHosts.class);

  /** Each running API server keeps a key here that ends with its address. */
  private static final String API_SERVERS = "/registry/masterleases";

  private static final int MOST_API_SERVERS = 32;

  private final Ssh ssh;
  private final Duration timeout;
  private final Map<String, Object> locks = new ConcurrentHashMap<>();
  private final Map<String, Host> open = new ConcurrentHashMap<>();

  /** Reaches another machine. */
  public interface Ssh {
    /** Returns a command that calls {@link SshHosts#serve} there, as root. */
    List<String> command(String host) throws IOException, InterruptedException;
  }

  /**
   * Connects to nothing yet.
   *
   * @param timeout after which a call is given up, since ssh does not notice a dead machine
   */
  public SshHosts(Ssh ssh, Duration timeout) {
    this.ssh = ssh;
    this.timeout = timeout;
  }

  /** Answers the calls of a migration on another machine, until the input ends. */
  public static void serve(BufferedReader in, Writer out) throws IOException {
    try (Host host = new ThisMachine(Machine.local())) {
      Host.PROTOCOL.serve(host, in, out);
    }
  }

  @Override
  public <T> T ask(String name, Query<T> query) throws IOException, InterruptedException {
    synchronized (locks.computeIfAbsent(name, any -> new Object())) {
      Host host = open.get(name);
      if (host == null) {
        host =
            isThisMachine(name)
                ? new ThisMachine(Machine.local())
                : Host.PROTOCOL.connect(name, ssh.command(name));
        open.put(name, host);
      }
      ScheduledExecutorService watchdog =
          Executors.newSingleThreadScheduledExecutor(Threads.daemons("ssh-timeout"));
      try {
        Future<?> unused =
            watchdog.schedule(() -> disconnect(name), timeout.toMillis(), TimeUnit.MILLISECONDS);
        return query.ask(host);
      } catch (IOException | RuntimeException e) {
        disconnect(name);
        throw e;
      } finally {
        watchdog.shutdownNow();
      }
    }
  }

  @Override
  public List<TcpConnection> ownConnections(List<Integer> ports) throws IOException {
    return TcpConnection.list(Machine.local(), ports);
  }

  @Override
  public List<String> apiServerAddresses(ClientOptions members) {
    RangeRequest keys =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(API_SERVERS + "/"))
            .setRangeEnd(ByteString.copyFromUtf8(API_SERVERS + "0"))
            .setKeysOnly(true)
            .setLimit(MOST_API_SERVERS)
            .build();
    try (EtcdConnection cluster = EtcdConnection.open(members)) {
      return cluster.range(keys).getKvsList().stream()
          .map(key -> key.getKey().toStringUtf8().replaceFirst(".*/", ""))
          .filter(InetAddresses::isInetAddress)
          .map(address -> InetAddresses.toUriString(InetAddresses.forString(address)))
          .toList();
    }
  }

  /** Root often may not log in to its own machine. */
  private static boolean isThisMachine(String name) {
    return name.replaceFirst(".*@", "").equals(Machine.local().hostName())
        && "root".equals(System.getProperty("user.name"));
  }

  private void disconnect(String name) {
    Host host = open.remove(name);
    if (host != null) {
      try {
        host.close();
      } catch (IOException e) {
        LOG.atDebug()
            .setCause(e)
            .addKeyValue("host", name)
            .log("the connection was already broken");
      }
    }
  }

  @Override
  public void close() {
    open.keySet().forEach(this::disconnect);
  }
}
