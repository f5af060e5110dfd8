package io.lodestone.migrate.simulation;

import io.lodestone.api.LeaseId;
import io.lodestone.migrate.RemainingClients;
import io.lodestone.migrate.cluster.LeaseChannel;
import io.lodestone.migrate.cluster.LeaseTtl;
import io.lodestone.testkit.simulation.SimulatedProcess;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The lease channel of a {@link SimulatedCluster}. Answers are events of its process. Confined to
 * its simulation.
 */
final class SimulatedLeaseChannel implements LeaseChannel {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final Duration STREAM_TIMEOUT = Duration.ofSeconds(3);
  private static final long LONGEST_QUEUEING_NANOS = Duration.ofSeconds(5).toNanos();
  private static final Optional<String> NO_ANSWER = Optional.of("the request has timed out");
  private static final Optional<String> REFUSED = Optional.of("the connection was refused");
  private static final Survey SILENT = new Survey(false, 0, Optional.empty(), NO_ANSWER);
  private static final Survey STOPPED = new Survey(true, 0, Optional.empty(), REFUSED);

  private final SimulatedEtcd etcd;
  private final SimulatedProcess process;
  private final BooleanSupplier acceptsAnswer;
  private final Sequence surveys = new Sequence();
  private final Sequence checkpoints = new Sequence();
  private boolean closed;
  private int inFlight;

  /** What a stream has renewed, and whether it then got stuck at a lease that has run out. */
  private record Renewals(Set<LeaseId> renewed, boolean stuck) {
    static final Renewals NONE = new Renewals(Set.of(), false);
  }

  SimulatedLeaseChannel(
      SimulatedEtcd etcd, SimulatedProcess process, BooleanSupplier acceptsAnswer) {
    this.etcd = etcd;
    this.process = process;
    this.acceptsAnswer = acceptsAnswer;
  }

  boolean isOpen() {
    return !closed && process.isRunning();
  }

  int inFlight() {
    return inFlight;
  }

  @Override
  public void survey(boolean withLeases, Consumer<Survey> answer) {
    Duration timeout = TIMEOUT.multipliedBy(etcd.settings().members()); // They are asked in turn.
    surveys.add(
        counted(answer),
        SILENT,
        done -> send(() -> Optional.of(takeSurvey(withLeases)), timeout, STOPPED, SILENT, done));
  }

  private Survey takeSurvey(boolean withLeases) {
    return new Survey(
        false,
        etcd.servesReads() ? etcd.term() : 0,
        withLeases ? Optional.of(etcd.leases()) : Optional.empty(),
        Optional.empty());
  }

  @Override
  public void poll(LeaseId lease, boolean withKeys, Consumer<Optional<LeaseTtl>> answer) {
    Supplier<Optional<Optional<LeaseTtl>>> request =
        () ->
            etcd.isLeading()
                ? Optional.of(
                    Optional.of(withKeys ? etcd.describeWithKeys(lease) : etcd.describe(lease)))
                : Optional.empty();
    send(request, TIMEOUT, Optional.empty(), Optional.empty(), counted(answer));
  }

  @Override
  public void renew(List<LeaseId> leases, Consumer<Set<LeaseId>> answer) {
    List<LeaseId> copy = List.copyOf(leases);
    Consumer<Set<LeaseId>> counted = counted(answer);
    long deadline = process.nanoTime() + STREAM_TIMEOUT.toNanos();
    send(
        () -> Optional.of(renewInOrder(copy)),
        STREAM_TIMEOUT,
        Renewals.NONE,
        Renewals.NONE,
        result -> {
          if (result.stuck()) {
            at(deadline, () -> counted.accept(result.renewed()));
          } else {
            counted.accept(result.renewed());
          }
        });
  }

  private Renewals renewInOrder(List<LeaseId> leases) {
    Set<LeaseId> renewed = new LinkedHashSet<>();
    for (LeaseId lease : leases) {
      Outcome outcome = etcd.renew(lease);
      if (outcome == Outcome.UNANSWERED) {
        return new Renewals(renewed, true);
      }
      if (outcome.isOk()) {
        renewed.add(lease);
      }
    }
    return new Renewals(renewed, false);
  }

  @Override
  public void checkpoint(
      List<LeaseId> leases, long remainingSeconds, Consumer<Optional<String>> answer) {
    List<LeaseId> copy = List.copyOf(leases);
    etcd.load().recordCheckpoint();
    checkpoints.add(
        counted(answer),
        NO_ANSWER,
        done ->
            send(
                () -> Optional.of(propose(copy, remainingSeconds)),
                TIMEOUT,
                REFUSED,
                NO_ANSWER,
                done));
  }

  private Optional<String> propose(List<LeaseId> leases, long remainingSeconds) {
    if (!etcd.isLeading()) {
      return Optional.of("the cluster has no leader of its own");
    }
    if (!etcd.settings().peerPortOpen() || !acceptsAnswer.getAsBoolean()) {
      return Optional.of("cannot use the peer port");
    }
    etcd.checkpoint(leases, remainingSeconds);
    return Optional.empty();
  }

  @Override
  public void measureTraffic() {
    // The model serves no metrics.
  }

  @Override
  public Optional<RemainingClients.Traffic> traffic() {
    return Optional.empty();
  }

  @Override
  public boolean hasRenewalStreams() {
    return etcd.hasRenewalStreams();
  }

  @Override
  public void close() {
    closed = true;
  }

  /** Counts a request as in flight until the returned consumer gets its answer. */
  private <T> Consumer<T> counted(Consumer<T> answer) {
    if (!closed) {
      inFlight++;
      etcd.load().recordRequest();
    }
    return result -> {
      inFlight--;
      answer.accept(result);
    };
  }

  private <T> void send(
      Supplier<Optional<T>> request,
      Duration timeout,
      T ifRefused,
      T ifSilent,
      Consumer<T> answer) {
    if (closed) {
      return;
    }
    process.step();
    Function<Exchange<T>, T> result =
        exchange ->
            exchange.end().orElseThrow() == Exchange.End.REFUSED
                ? ifRefused
                : exchange.answer().filter(any -> acceptsAnswer.getAsBoolean()).orElse(ifSilent);
    etcd.link()
        .send(
            request,
            timeout,
            exchange -> at(exchange.dueAt(), () -> answer.accept(result.apply(exchange))));
  }

  private void at(long time, Runnable event) {
    process.after(
        Duration.ofNanos(time - process.nanoTime()),
        () -> {
          if (!closed) {
            event.run();
          }
        });
  }

  /** Sends requests one after the other, as a thread of the real channel does. */
  private final class Sequence {
    private final Queue<Runnable> requests = new ArrayDeque<>();

    <T> void add(Consumer<T> answer, T ifQueuedTooLong, Consumer<Consumer<T>> request) {
      long latestStart = process.nanoTime() + LONGEST_QUEUEING_NANOS;
      Consumer<T> done =
          result -> {
            answer.accept(result);
            requests.remove();
            startFirst();
          };
      requests.add(
          () -> {
            if (process.nanoTime() > latestStart) {
              done.accept(ifQueuedTooLong);
            } else {
              request.accept(done);
            }
          });
      if (requests.size() == 1) {
        startFirst();
      }
    }

    private void startFirst() {
      if (!closed && !requests.isEmpty()) {
        requests.element().run();
      }
    }
  }
}
