package io.lodestone.migrate.leases;

import io.lodestone.api.LeaseId;
import io.lodestone.migrate.cluster.LeaseChannel;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The {@link LeaseGuard}'s connection to one cluster, with the result of the last survey. Times are
 * the guard's milliseconds. Guarded by the guard.
 */
final class ClusterLink {
  private static final long SURVEY_MILLIS = 300;
  private static final long NOT_STOPPED = Long.MAX_VALUE;

  private final String side;
  private final LeaseChannel channel;
  private final LongSupplier clock;
  private final Executor loop;

  private boolean surveying;
  private long surveyedAt = -SURVEY_MILLIS;
  private long listedAt = -1;
  private long stoppedSince = NOT_STOPPED;
  private long term;
  private Set<LeaseId> leases = Set.of();
  private Optional<String> error = Optional.empty();

  /**
   * @param loop runs each answer under the guard's lock
   */
  ClusterLink(String side, LeaseChannel channel, LongSupplier clock, Executor loop) {
    this.side = side;
    this.channel = channel;
    this.clock = clock;
    this.loop = loop;
  }

  /** Starts a survey, unless the last one began less than {@code interval} ago. */
  void survey(long interval, boolean withLeases) {
    long sent = now();
    if (surveying || sent - surveyedAt < Math.max(SURVEY_MILLIS, interval)) {
      return;
    }
    surveying = true;
    surveyedAt = sent;
    channel.survey(withLeases, inLoop(survey -> surveyed(survey, sent)));
  }

  private void surveyed(LeaseChannel.Survey survey, long sent) {
    surveying = false;
    error = survey.error();
    term = survey.term() > 0 ? survey.term() : term;
    stoppedSince = survey.stopped() ? Math.min(stoppedSince, now()) : NOT_STOPPED;
    if (survey.leases().isPresent()) {
      leases = survey.leases().get();
      listedAt = sent;
    }
  }

  /** Wraps the receiver of an answer, so that it runs under the guard's lock. */
  <T> Consumer<T> inLoop(Consumer<T> receiver) {
    return answer -> loop.execute(() -> receiver.accept(answer));
  }

  /** The cluster's name in messages. */
  String side() {
    return side;
  }

  LeaseChannel channel() {
    return channel;
  }

  long now() {
    return clock.getAsLong();
  }

  /** The leases as of {@link #listedAt}. */
  Set<LeaseId> leases() {
    return leases;
  }

  /** When the leases were last asked for with success; negative if never. */
  long listedAt() {
    return listedAt;
  }

  /** Whether the cluster has this lease, or has not said that it lacks it. */
  boolean mayHave(LeaseId lease) {
    return listedAt < 0 || leases.contains(lease);
  }

  long term() {
    return term;
  }

  boolean isStopped() {
    return stoppedSince != NOT_STOPPED;
  }

  /** Whether every member has refused connections for longer than {@code millis}. */
  boolean isStoppedFor(long millis) {
    return isStopped() && now() - stoppedSince > millis;
  }

  Optional<String> error() {
    return error;
  }
}
