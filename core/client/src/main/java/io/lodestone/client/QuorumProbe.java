package io.lodestone.client;

import com.google.common.base.Throwables;
import io.lodestone.api.LodestoneException;
import io.lodestone.concurrent.Threads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.NullMarked;

/**
 * Makes sure that a cluster has no quorum before a copy of it is promoted. Two clusters that both
 * take writes diverge for good. Thread-safe.
 *
 * <p>A site that is lost answers nothing, and calls to it would wait for their timeouts. So members
 * are first asked for a TCP connection, all at once, and only those that accept one are called.
 */
@NullMarked
public final class QuorumProbe {
  /** Longer than a round trip to the other side of the earth. */
  private static final Duration CONNECT_TIMEOUT = Duration.ofMillis(450);

  /**
   * TCP repeats a lost first packet only after a second, so each member gets several connections.
   */
  private static final int ATTEMPTS = 3;

  private static final long STAGGER_MILLIS = 25;

  private final List<Endpoint> members;
  private final Function<Endpoint, EtcdConnection> connect;

  /** Probes the members that {@code cluster} names. */
  public QuorumProbe(ClientOptions cluster) {
    this.members = cluster.endpoints();
    this.connect = member -> EtcdConnection.open(cluster.withEndpoints(List.of(member)));
  }

  /** Probes the members of {@code cluster}, which the caller closes. */
  public QuorumProbe(EtcdConnection cluster) {
    this.members = cluster.endpoints();
    this.connect = cluster::alone;
  }

  /**
   * Returns the members that still respond, although the cluster does not.
   *
   * @throws LodestoneException if the cluster answers a linearizable read, or if a member refuses
   *     the login or the TLS handshake, so that this is unknown
   */
  public List<String> requireNoQuorum() throws InterruptedException {
    ExecutorService threads = Executors.newCachedThreadPool(Threads.daemons("quorum-probe"));
    try {
      List<Future<Boolean>> answers =
          threads.invokeAll(
              members.stream()
                  .<Callable<Boolean>>map(
                      member -> () -> accepts(member, threads) && answers(member))
                  .toList());
      List<String> answering = new ArrayList<>();
      for (int i = 0; i < members.size(); i++) {
        if (answers.get(i).get()) {
          answering.add(members.get(i).toString());
        }
      }
      return answering;
    } catch (ExecutionException e) {
      Throwables.throwIfUnchecked(Objects.requireNonNull(e.getCause()));
      throw new IllegalStateException(e);
    } finally {
      threads.shutdownNow();
    }
  }

  /** Behind an HTTP proxy, a direct connection tells nothing. */
  private static boolean accepts(Endpoint member, ExecutorService threads)
      throws InterruptedException {
    if (member.socket().isPresent() || isProxied()) {
      return true;
    }
    List<Callable<Boolean>> attempts = new ArrayList<>();
    try {
      for (InetAddress address : HostLookup.addresses(member.host())) {
        for (int i = 0; i < ATTEMPTS; i++) {
          long pauseMillis = i * STAGGER_MILLIS;
          attempts.add(() -> connect(new InetSocketAddress(address, member.port()), pauseMillis));
        }
      }
      return threads.invokeAny(attempts);
    } catch (UnknownHostException | ExecutionException e) {
      // The name is gone, or no attempt got a connection: that is what the caller hopes to hear.
      return false;
    }
  }

  private static boolean isProxied() {
    return System.getProperty("https.proxyHost") != null || System.getenv("GRPC_PROXY_EXP") != null;
  }

  private static boolean connect(InetSocketAddress address, long pauseMillis)
      throws IOException, InterruptedException {
    TimeUnit.MILLISECONDS.sleep(pauseMillis);
    try (Socket socket = new Socket()) {
      socket.connect(address, (int) CONNECT_TIMEOUT.toMillis());
      return true;
    }
  }

  /** Returns whether the member responds without a quorum. */
  private boolean answers(Endpoint member) {
    try (EtcdConnection connection = connect.apply(member)) {
      OptionalLong revision = unlessAbsent(member, () -> connection.revision(member));
      if (revision.isPresent()) {
        throw new LodestoneException(
                "the source answers, and is at revision " + revision.getAsLong(),
                "stop it first; force the promotion only if its clients cannot reach it")
            .remediedBy(ClientRemedy.FORCE_PROMOTION);
      }
      return unlessAbsent(member, () -> connection.status(member).getRaftTerm()).isPresent();
    }
  }

  private static OptionalLong unlessAbsent(Endpoint member, LongSupplier call) {
    try {
      return OptionalLong.of(call.getAsLong());
    } catch (LodestoneException e) {
      boolean tls =
          Throwables.getCausalChain(e).stream()
              .anyMatch(
                  cause -> cause instanceof SSLException || cause instanceof CertificateException);
      if (UnavailableException.isAbsence(e) && !tls) {
        return OptionalLong.empty();
      }
      throw new LodestoneException(
              "cannot tell whether " + member + " has a quorum: " + e.getMessage(),
              e.hint() + "; or force the promotion, if you know that the source is gone",
              e)
          .remediedBy(ClientRemedy.FORCE_PROMOTION);
    }
  }
}
