package io.lodestone.relocation;

import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.Endpoint;
import io.lodestone.migrate.RemainingClients.Connections;
import io.lodestone.relocation.host.TcpConnection;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Finds the programs that are connected to the members of one side. */
record ConnectedClients(Layout layout, Hosts hosts) {
  /** A machine that cannot be asked is named in the error, and hides no other's clients. */
  Connections list(boolean ofOldMembers, Instant now) throws IOException, InterruptedException {
    List<String> side = ofOldMembers ? layout.oldHosts() : layout.newHosts();
    List<Integer> ports =
        ofOldMembers
            ? layout.source().endpoints().stream().map(Endpoint::port).toList()
            : layout.targets().stream().map(target -> target.clientUrl().getPort()).toList();
    Map<String, List<TcpConnection>> before = new LinkedHashMap<>();
    Map<String, String> errors = new LinkedHashMap<>();
    for (String host : side) {
      before.put(host, connectionsOf(host, errors));
    }
    List<TcpConnection> origins = origins(new HashMap<>(errors));
    Set<String> clients = new TreeSet<>();
    for (Map.Entry<String, List<TcpConnection>> host : before.entrySet()) {
      // Only a connection that has lasted through the search for its origin can be told from ours.
      Sets.intersection(
              Set.copyOf(host.getValue()), Set.copyOf(connectionsOf(host.getKey(), errors)))
          .stream()
          .filter(one -> ports.stream().anyMatch(port -> one.local().endsWith(":" + port)))
          .flatMap(one -> describe(one, origins).stream())
          .forEach(client -> clients.add(client + " at " + host.getKey().replaceFirst(".*@", "")));
    }
    return new Connections(
        now, List.copyOf(clients), errors.values().stream().reduce((a, b) -> a + "; " + b));
  }

  /** All connections from a machine that cannot be asked count as clients. */
  private List<TcpConnection> origins(Map<String, String> errors)
      throws IOException, InterruptedException {
    List<TcpConnection> origins = new ArrayList<>(hosts.ownConnections(layout.clientPorts()));
    for (String host : Iterables.concat(layout.oldHosts(), layout.newHosts())) {
      origins.addAll(connectionsOf(host, errors));
    }
    return origins;
  }

  /**
   * Adds a failure to {@code errors}. Skips a machine that is among them, since ssh fails slowly.
   */
  private List<TcpConnection> connectionsOf(String host, Map<String, String> errors)
      throws IOException, InterruptedException {
    try {
      return errors.containsKey(host)
          ? List.of()
          : hosts.ask(host, one -> one.connections(layout.clientPorts()));
    } catch (LodestoneException e) {
      errors.put(host, FailureText.reason(e));
      return List.of();
    }
  }

  private static Optional<String> describe(TcpConnection incoming, List<TcpConnection> origins) {
    Optional<TcpConnection> origin = origins.stream().filter(incoming::isOtherEndOf).findFirst();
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
}
