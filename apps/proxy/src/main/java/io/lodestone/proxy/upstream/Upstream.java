package io.lodestone.proxy.upstream;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.lodestone.client.Endpoint;
import io.lodestone.ports.call.MemoryLimiter;
import io.lodestone.proxy.call.CallMetadata;
import io.lodestone.proxy.call.Cancellable;
import io.lodestone.proxy.call.Logins;
import io.lodestone.proxy.call.ProxyThread;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * The cluster behind the proxy. Starts calls on its current member, probes all members, and can be
 * switched to another cluster. Confined to the proxy thread.
 */
public final class Upstream {
  private static final Duration TICK = Duration.ofMillis(100);
  private static final int TICKS_PER_PROBE = 10;

  /** How long calls wait for a connection after the last one was lost. Later calls fail at once. */
  private static final Duration CONNECTION_WAIT = Duration.ofSeconds(5);

  private final UpstreamDialer dialer;
  private final ProxyThread thread;
  private final Logins logins;
  private final Set<UpstreamCall<?, ?>> waiting = new LinkedHashSet<>();
  private MemberSelector cluster;
  private Optional<PendingSwitch> pending = Optional.empty();
  private Cancellable timer = Cancellable.DONE;
  private long connectedNanos = System.nanoTime();
  private long ticks;

  private record PendingSwitch(
      MemberSelector cluster, long deadlineNanos, CompletableFuture<Void> reached) {}

  /** Reads the TLS files; connects to nothing yet. */
  public Upstream(
      List<Endpoint> endpoints, UpstreamDialer dialer, ProxyThread thread, Logins logins) {
    this.dialer = dialer;
    this.thread = thread;
    this.logins = logins;
    this.cluster = new MemberSelector(endpoints, dialer, this::membersChanged);
  }

  public void start() {
    connectedNanos = System.nanoTime();
    cluster.members().forEach(UpstreamMember::start);
    timer = thread.repeat(TICK, this::tick);
  }

  /** Begins a call. {@code listener} is never called before this returns. */
  public <Q, A> UpstreamCall<Q, A> call(
      MethodDescriptor<Q, A> method,
      CallMetadata metadata,
      UpstreamCall.Affinity affinity,
      UpstreamCall.Listener<A> listener) {
    UpstreamCall<Q, A> call = new UpstreamCall<>(this, method, metadata, affinity, listener);
    Optional<UpstreamMember> member = cluster.select();
    if (member.isPresent() && waiting.isEmpty()) {
      call.startOn(member.get());
    } else {
      waiting.add(call);
      thread.execute(this::startWaiting);
    }
    return call;
  }

  Metadata headers(CallMetadata metadata) {
    return dialer.headers(logins.current(metadata));
  }

  MemoryLimiter memory() {
    return dialer.memory();
  }

  void stopWaiting(UpstreamCall<?, ?> call) {
    waiting.remove(call);
  }

  boolean hasHealthyMemberBesides(UpstreamMember member) {
    return cluster.members().stream().anyMatch(other -> other != member && other.isHealthy());
  }

  private void membersChanged() {
    startWaiting();
    pending
        .filter(next -> next.cluster().isHealthy())
        .ifPresent(next -> next.reached().complete(null));
  }

  private void startWaiting() {
    Optional<UpstreamMember> member = cluster.select();
    if (member.isPresent()) {
      connectedNanos = System.nanoTime();
    } else if (System.nanoTime() - connectedNanos < CONNECTION_WAIT.toNanos()) {
      return;
    }
    List<UpstreamCall<?, ?>> due = List.copyOf(waiting);
    waiting.clear();
    due.forEach(call -> member.ifPresentOrElse(call::startOn, call::failUnconnected));
  }

  private void tick() {
    boolean probes = ++ticks % TICKS_PER_PROBE == 0;
    for (UpstreamMember member : allMembers()) {
      if (probes || !waiting.isEmpty() || pending.isPresent()) {
        member.reconnect();
      }
      if (probes) {
        member.probe();
      }
    }
    startWaiting();
    pending
        .filter(next -> System.nanoTime() - next.deadlineNanos() > 0)
        .ifPresent(next -> next.reached().completeExceptionally(unreachable(next.cluster())));
  }

  private List<UpstreamMember> allMembers() {
    List<UpstreamMember> all = new ArrayList<>(cluster.members());
    pending.ifPresent(next -> all.addAll(next.cluster().members()));
    return all;
  }

  private static StatusRuntimeException unreachable(MemberSelector cluster) {
    return Status.FAILED_PRECONDITION
        .withDescription("no member of the new cluster is healthy: " + problems(cluster))
        .asRuntimeException();
  }

  private static String problems(MemberSelector cluster) {
    return cluster.members().stream()
        .map(UpstreamMember::problem)
        .collect(Collectors.joining("; "));
  }

  /** Whether the last probes, which have no login, could read a key. */
  public boolean readsWithoutLogin() {
    return cluster.revision().isPresent();
  }

  public List<Endpoint> endpoints() {
    return cluster.members().stream().map(UpstreamMember::endpoint).toList();
  }

  /** The member that gets the calls. */
  public Endpoint member() {
    return cluster.current();
  }

  /** Why no member answers a linearizable read; empty if one does. */
  public Optional<String> problem() {
    return cluster.isHealthy() ? Optional.empty() : Optional.of(problems(cluster));
  }

  /** Replaces the members of the same cluster. */
  public void updateEndpoints(List<Endpoint> endpoints) {
    cluster.update(endpoints);
  }

  /**
   * Connects to another cluster, without using it yet. Completes on the proxy thread once a member
   * is healthy. Whatever the result, {@link #commitSwitch} or {@link #abortSwitch} must follow.
   */
  public CompletableFuture<Void> prepareSwitch(List<Endpoint> endpoints) {
    if (pending.isPresent()) {
      throw Status.ABORTED.withDescription("another switch is in progress").asRuntimeException();
    }
    MemberSelector next = new MemberSelector(endpoints, dialer, this::membersChanged);
    pending =
        Optional.of(
            new PendingSwitch(
                next, System.nanoTime() + CONNECTION_WAIT.toNanos(), new CompletableFuture<>()));
    next.members().forEach(UpstreamMember::start);
    return pending.get().reached();
  }

  /**
   * Fails if the prepared cluster lacks revisions of the current one, or if a login hides whether
   * it does. Watches would skip as many changes there, without a sign.
   */
  public void requireNotBehind() {
    MemberSelector prepared = pending.orElseThrow().cluster();
    if (prepared.revision().isEmpty() || (cluster.isHealthy() && !readsWithoutLogin())) {
      throw Status.OUT_OF_RANGE
          .withDescription(
              "the proxy has no login, so it cannot tell whether the new cluster has all revisions of the current one")
          .asRuntimeException();
    }
    long current = cluster.revision().orElse(0);
    long next = prepared.revision().orElseThrow();
    if (next < current) {
      throw Status.OUT_OF_RANGE
          .withDescription(
              "the new cluster is at revision "
                  + next
                  + ", but the current one has reached "
                  + current)
          .asRuntimeException();
    }
  }

  /** Moves all calls that can be repeated to the prepared cluster. */
  public void commitSwitch() {
    MemberSelector previous = cluster;
    cluster = pending.orElseThrow().cluster();
    pending = Optional.empty();
    logins.expireSimpleTokens();
    for (UpstreamMember member : previous.members()) {
      member.evict(UpstreamCall.Affinity.NONE);
      member.evict(UpstreamCall.Affinity.CLUSTER);
      member.retire();
    }
    startWaiting();
  }

  public void abortSwitch() {
    pending.ifPresent(next -> next.cluster().members().forEach(UpstreamMember::close));
    pending = Optional.empty();
  }

  /** Closes all connections. Calls in progress fail. */
  public void close() {
    timer.cancel();
    allMembers().forEach(UpstreamMember::close);
  }
}
