package io.lodestone.relocation;

import io.lodestone.relocation.host.TcpConnection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the program at the other end of a member's connection.
 *
 * @param own the connections of the machine that runs the migration
 * @param byHost those of the old and new machines
 */
@NullMarked
record ConnectionOrigins(List<TcpConnection> own, Map<String, List<TcpConnection>> byHost) {
  /** Names the client of a connection that arrives at a host; empty if nobody has to move it. */
  Optional<String> client(String host, TcpConnection incoming) {
    Optional<TcpConnection> origin =
        incoming.remoteAddress().matches("127\\..*|\\[::1]")
            ? loopbackOrigin(host, incoming)
            : all().filter(incoming::isOtherEndOf).findFirst().or(() -> forwardedOrigin(incoming));
    if (origin.filter(TcpConnection::managed).isPresent()) {
      return Optional.empty();
    }
    return Optional.of(
        incoming.remoteAddress()
            + origin
                .map(TcpConnection::program)
                .filter(name -> !name.isEmpty())
                .map(name -> " (" + name + ")")
                .orElse(""));
  }

  /**
   * Every machine has its own loopback, so another one may have a connection with the same ports.
   * Its entry counts only if the host does not contradict it: the migration's machine may be that
   * host, and knows better which of its processes are managed.
   */
  private Optional<TcpConnection> loopbackOrigin(String host, TcpConnection incoming) {
    return byHost.getOrDefault(host, List.of()).stream()
        .filter(incoming::isOtherEndOf)
        .map(TcpConnection::program)
        .findFirst()
        .flatMap(
            program ->
                all()
                    .filter(incoming::isOtherEndOf)
                    .filter(origin -> program.isEmpty() || program.equals(origin.program()))
                    .findFirst());
  }

  /** Behind a published port, the member's end has another address than the one that was called. */
  private Optional<TcpConnection> forwardedOrigin(TcpConnection incoming) {
    return all()
        .filter(origin -> origin.local().equals(incoming.remote()))
        .min(Comparator.comparing(TcpConnection::managed));
  }

  private Stream<TcpConnection> all() {
    return Stream.concat(own.stream(), byHost.values().stream().flatMap(List::stream));
  }
}
