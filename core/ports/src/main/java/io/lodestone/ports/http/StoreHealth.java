package io.lodestone.ports.http;

import io.lodestone.api.etcdserverpb.AlarmMember;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Provides the facts by which the health pages judge a store. Thread-safe; never blocks. */
public interface StoreHealth {
  List<AlarmMember> alarms();

  /** Whether writes fail because the disk or the quota is full. */
  boolean diskFull();

  /**
   * Why somebody has to repair something that etcd does not know of; empty if that is not
   * necessary.
   */
  Optional<String> fault();

  boolean hasLeader();

  /** Whether this is a learner of a cluster. */
  boolean learns();

  /** Completes when a small read has succeeded. */
  CompletableFuture<?> read(boolean serializable);

  /** Reports the result of a request to {@code /health}. */
  void checked(boolean healthy);
}
