package io.lodestone.migrate.simulation;

import io.lodestone.api.LeaseId;
import io.lodestone.migrate.cluster.Cluster;
import io.lodestone.migrate.cluster.LeaseChannel;
import io.lodestone.migrate.cluster.LeaseTtl;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** A cluster that {@link ClusterContract} tests: the model, or stock etcd. */
interface ContractSubject {
  Cluster cluster();

  LeaseChannel channel();

  /** Starts another cluster with the same settings. */
  ContractSubject another() throws IOException, InterruptedException;

  Outcome put(String key, String value, LeaseId lease);

  Outcome createIfAbsent(String key, String value, LeaseId lease);

  Outcome delete(String key);

  List<StoredKey> range(String prefix);

  List<Change> changesAfter(long revision) throws InterruptedException;

  Outcome apply(Change change);

  Outcome compact(long revision);

  void stop();

  /** Starts the stopped cluster, and waits for its leader. */
  void start() throws IOException, InterruptedException;

  /** Returns at once. */
  void stall(Duration duration) throws IOException, InterruptedException;

  /** Waits until the condition holds, and fails after half a minute. */
  void await(BooleanSupplier condition) throws InterruptedException;

  /** Fails unless the condition holds for all of {@code duration}. */
  void assertLasts(Duration duration, BooleanSupplier condition) throws InterruptedException;

  /** Makes a request of the channel, and waits for its answer. */
  <T> T answer(Consumer<Consumer<T>> request);

  default LeaseChannel.Survey survey() {
    return answer(reply -> channel().survey(true, reply));
  }

  default LeaseTtl poll(LeaseId lease) {
    return this.<Optional<LeaseTtl>>answer(reply -> channel().poll(lease, true, reply))
        .orElseThrow();
  }

  default Set<LeaseId> renew(LeaseId... leases) {
    return answer(reply -> channel().renew(List.of(leases), reply));
  }

  default Optional<String> checkpoint(LeaseId lease, long remainingSeconds) {
    return answer(reply -> channel().checkpoint(List.of(lease), remainingSeconds, reply));
  }
}
