package io.lodestone.migrate.cluster;

import com.google.common.collect.ImmutableSet;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.Deadline;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.FailureText;
import io.lodestone.api.LeaseId;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.api.etcdserverpb.LeaseLeasesRequest;
import io.lodestone.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.lodestone.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.lodestone.client.AuthRetries;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.TlsOptions;
import io.lodestone.concurrent.Threads;
import io.lodestone.migrate.RemainingClients;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The lease channel of a {@link RemoteCluster}. Surveys and checkpoints block, and have one thread
 * each. A third thread starts the asynchronous polls and renewals, since a login may block. The
 * time in a queue counts towards a request's deadline. Thread-safe.
 */
final class RemoteLeaseChannel implements LeaseChannel {
  private static final Logger LOG = LoggerFactory.getLogger(RemoteLeaseChannel.class);
  private static final Duration LONGEST_QUEUEING = Duration.ofSeconds(5);
  private static final Optional<String> QUEUED_TOO_LONG =
      Optional.of("the cluster has not answered earlier requests in time");

  private final EtcdConnection cluster;
  private final LeaseCalls calls;
  private final CheckpointProposer proposer;
  private final TrafficMeter meter;
  private final ExecutorService surveys = thread("migrate-lease-survey");
  private final ExecutorService checkpoints = thread("migrate-lease-checkpoint");
  private final ExecutorService sender = thread("migrate-lease-send");
  private final Object lock = new Object();

  /** False once the meter has been started or closed. */
  @GuardedBy("lock")
  private boolean meterIsNew = true;

  RemoteLeaseChannel(EtcdConnection cluster, LeaseCalls calls, List<TlsOptions> peerTls) {
    this.cluster = cluster;
    this.calls = calls;
    this.proposer = new CheckpointProposer(cluster, calls.leader(), peerTls);
    this.meter = new TrafficMeter(cluster.options(), calls.ownStreams());
  }

  /** Discards the requests that arrive after {@link #close}. */
  private static ExecutorService thread(String name) {
    return new ThreadPoolExecutor(
        1,
        1,
        0,
        TimeUnit.SECONDS,
        new LinkedBlockingQueue<>(),
        Threads.daemons(name),
        new ThreadPoolExecutor.DiscardPolicy());
  }

  private static Deadline after(Duration timeout) {
    return Deadline.after(timeout.toMillis(), TimeUnit.MILLISECONDS);
  }

  @Override
  public void survey(boolean withLeases, Consumer<Survey> answer) {
    Deadline start = after(LONGEST_QUEUEING);
    surveys.execute(
        () ->
            answer.accept(
                start.isExpired()
                    ? new Survey(false, 0, Optional.empty(), QUEUED_TOO_LONG)
                    : takeSurvey(withLeases)));
  }

  private Survey takeSurvey(boolean withLeases) {
    long term = 0;
    try {
      LeaderSearch.Result found = calls.leader().search();
      term = found.term();
      Optional<Set<LeaseId>> leases =
          found.answer().filter(any -> withLeases).map(answer -> leasesOf(answer.endpoint()));
      return new Survey(!found.running(), term, leases, found.error());
    } catch (RuntimeException e) {
      return new Survey(false, term, Optional.empty(), Optional.of(FailureText.reason(e)));
    }
  }

  private Set<LeaseId> leasesOf(Endpoint member) {
    return cluster
        .ask(
            member,
            LeaseGrpc.getLeaseLeasesMethod(),
            LeaseLeasesRequest.getDefaultInstance(),
            LeaseCalls.TIMEOUT)
        .getLeasesList()
        .stream()
        .map(lease -> new LeaseId(lease.getID()))
        .collect(ImmutableSet.toImmutableSet());
  }

  @Override
  public void poll(LeaseId lease, boolean withKeys, Consumer<Optional<LeaseTtl>> answer) {
    sender.execute(new Poll(LeaseCalls.request(lease, withKeys), answer)::send);
  }

  @Override
  public void renew(List<LeaseId> leases, Consumer<Set<LeaseId>> answer) {
    List<LeaseId> copy = List.copyOf(leases);
    Renewal renewal = new Renewal(answer);
    sender.execute(() -> renewal.send(copy));
  }

  @Override
  public void checkpoint(
      List<LeaseId> leases, long remainingSeconds, Consumer<Optional<String>> answer) {
    List<LeaseId> copy = List.copyOf(leases);
    Deadline start = after(LONGEST_QUEUEING);
    checkpoints.execute(
        () -> answer.accept(start.isExpired() ? QUEUED_TOO_LONG : propose(copy, remainingSeconds)));
  }

  private Optional<String> propose(List<LeaseId> leases, long remainingSeconds) {
    try {
      Interrupts.run(() -> proposer.propose(leases, remainingSeconds));
      return Optional.empty();
    } catch (RuntimeException e) {
      return Optional.of(FailureText.reason(e));
    }
  }

  @Override
  public void measureTraffic() {
    synchronized (lock) {
      if (meterIsNew) {
        meterIsNew = false;
        meter.start();
      }
    }
  }

  @Override
  public Optional<RemainingClients.Traffic> traffic() {
    return meter.traffic();
  }

  @Override
  public Optional<RemainingClients.Connections> watchers() {
    return Optional.of(meter.watchers());
  }

  @Override
  public Optional<String> metricsError() {
    return meter.error();
  }

  @Override
  public boolean hasRenewalStreams() {
    return meter.hasKeepAliveStreams() || meter.error().isPresent();
  }

  @Override
  public void close() {
    List.of(surveys, checkpoints, sender).forEach(ExecutorService::shutdownNow);
    synchronized (lock) {
      meterIsNew = false;
      meter.close();
    }
  }

  /** Whether to send a request once more. The connection has dropped a token that was refused. */
  private boolean needsNewToken(Status failure, AtomicBoolean repeated) {
    return cluster.options().credentials().isPresent()
        && ErrorCode.of(failure).filter(AuthRetries::needsNewToken).isPresent()
        && !repeated.getAndSet(true);
  }

  private final class Poll implements StreamObserver<LeaseTimeToLiveResponse> {
    private final LeaseTimeToLiveRequest request;
    private final Consumer<Optional<LeaseTtl>> answer;
    private final Endpoint member = calls.leader().member();
    private final Deadline deadline = after(LeaseCalls.TIMEOUT);
    private final AtomicBoolean repeated = new AtomicBoolean();
    private volatile Optional<LeaseTtl> result = Optional.empty();

    Poll(LeaseTimeToLiveRequest request, Consumer<Optional<LeaseTtl>> answer) {
      this.request = request;
      this.answer = answer;
    }

    void send() {
      if (deadline.isExpired()) {
        answer.accept(Optional.empty());
        return;
      }
      try {
        LeaseGrpc.newStub(cluster.channel(member))
            .withDeadline(deadline)
            .leaseTimeToLive(request, this);
      } catch (RuntimeException e) {
        onError(e); // For example, the login has failed.
      }
    }

    @Override
    public void onNext(LeaseTimeToLiveResponse response) {
      cluster.requireOwnAnswer(response, member); // gRPC passes a failure on to onError.
      result = LeaseTtl.of(response);
    }

    @Override
    public void onError(Throwable failure) {
      if (needsNewToken(Status.fromThrowable(failure), repeated)) {
        sender.execute(this::send);
        return;
      }
      LOG.atDebug().addKeyValue("reason", FailureText.reason(failure)).log("cannot poll a lease");
      answer.accept(Optional.empty());
    }

    @Override
    public void onCompleted() {
      answer.accept(result);
    }
  }

  private final class Renewal implements RenewalListener {
    private final Consumer<Set<LeaseId>> answer;
    private final Deadline deadline = after(LeaseCalls.STREAM_TIMEOUT);
    private final AtomicBoolean repeated = new AtomicBoolean();
    private final Set<LeaseId> renewed = ConcurrentHashMap.newKeySet();

    Renewal(Consumer<Set<LeaseId>> answer) {
      this.answer = answer;
    }

    void send(List<LeaseId> leases) {
      if (deadline.isExpired()) {
        ended(leases, Status.DEADLINE_EXCEEDED);
      } else {
        calls.renewOnOneStream(leases, deadline, this);
      }
    }

    @Override
    public void answered(LeaseId lease, long ttlSeconds) {
      if (ttlSeconds > 0) {
        renewed.add(lease);
      }
    }

    @Override
    public void ended(List<LeaseId> unanswered, Status reason) {
      if (!unanswered.isEmpty()) {
        if (needsNewToken(reason, repeated)) {
          sender.execute(() -> send(unanswered));
          return;
        }
        LOG.atDebug()
            .addKeyValue("leases", unanswered.size())
            .addKeyValue("reason", FailureText.reason(reason))
            .log("cannot renew leases");
      }
      answer.accept(ImmutableSet.copyOf(renewed));
    }
  }
}
