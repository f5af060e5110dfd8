package io.lodestone.server;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The objects that a member needs from the process in which it runs. Immutable.
 *
 * @param startup answers health checks while the member does not serve clients
 * @param files watches the files that the member names; stops the member if one of them is moved,
 *     deleted or replaced
 * @param ended called if the member stops by itself; with the failure, or empty if the member was
 *     removed from the cluster
 */
record MemberEnvironment(
    StartupPorts startup, DataDirectoryWatch files, Consumer<Optional<Throwable>> ended) {

  /** Stops the member with the result of {@code failure}, once that completes. */
  void endOn(CompletableFuture<Throwable> failure) {
    var unused = failure.thenAccept(cause -> ended.accept(Optional.of(cause)));
  }
}
