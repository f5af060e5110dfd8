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
import java.util.Set;
import java.util.TreeSet;

/** Finds the programs that are connected to the members of one side. */
record ConnectedClients(Layout layout, Hosts hosts) {
  /** A machine that cannot be asked is named in the error, and hides no other's clients. */
  Connections list(boolean ofOldMembers, Instant now) throws IOException, InterruptedException {
    List<String> side = ofOldMembers ? layout.oldHosts() : layout.newHosts();
    Map<String, List<TcpConnection>> before = new LinkedHashMap<>();
    Map<String, String> errors = new LinkedHashMap<>();
    for (String host : side) {
      before.put(host, incoming(host, ofOldMembers, errors));
    }
    ConnectionOrigins origins = origins(new HashMap<>(errors));
    Set<String> clients = new TreeSet<>();
    for (Map.Entry<String, List<TcpConnection>> host : before.entrySet()) {
      // Only a connection that has lasted through the search for its origin can be told from ours.
      Sets.intersection(
              Set.copyOf(host.getValue()),
              Set.copyOf(incoming(host.getKey(), ofOldMembers, errors)))
          .stream()
          .flatMap(one -> origins.client(host.getKey(), one).stream())
          .forEach(client -> clients.add(client + " at " + host.getKey().replaceFirst(".*@", "")));
    }
    return new Connections(
        now, List.copyOf(clients), errors.values().stream().reduce((a, b) -> a + "; " + b));
  }

  private List<TcpConnection> incoming(
      String host, boolean ofOldMembers, Map<String, String> errors)
      throws IOException, InterruptedException {
    List<Integer> ports =
        ofOldMembers
            ? layout.source().endpoints().stream().map(Endpoint::port).toList()
            : layout.targets().stream().map(target -> target.clientUrl().getPort()).toList();
    List<TcpConnection> found =
        new ArrayList<>(ask(host, errors, one -> one.connections(layout.clientPorts())));
    found.removeIf(one -> !ports.contains(one.localPort()));
    if (ofOldMembers) {
      found.addAll(ask(host, errors, one -> one.containerConnections(layout.oldCluster())));
    }
    return found;
  }

  /** All connections from a machine that cannot be asked count as clients. */
  private ConnectionOrigins origins(Map<String, String> errors)
      throws IOException, InterruptedException {
    List<TcpConnection> own = hosts.ownConnections(layout.clientPorts());
    Map<String, List<TcpConnection>> byHost = new LinkedHashMap<>();
    for (String host : Iterables.concat(layout.oldHosts(), layout.newHosts())) {
      byHost.put(host, ask(host, errors, one -> one.connections(layout.clientPorts())));
    }
    return new ConnectionOrigins(own, byHost);
  }

  /**
   * Adds a failure to {@code errors}. Skips a machine that is among them, since ssh fails slowly.
   */
  private List<TcpConnection> ask(
      String host, Map<String, String> errors, Hosts.Query<List<TcpConnection>> query)
      throws IOException, InterruptedException {
    try {
      return errors.containsKey(host) ? List.of() : hosts.ask(host, query);
    } catch (LodestoneException e) {
      errors.put(host, FailureText.reason(e));
      return List.of();
    }
  }
}
