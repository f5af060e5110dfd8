package io.lodestone.relocation;

import io.lodestone.api.LodestoneException;
import io.lodestone.client.Endpoint;
import io.lodestone.migrate.RemainingClients.Connections;
import io.lodestone.relocation.host.Host;
import io.lodestone.restore.machine.UnreachableHostsException;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Looks for signs of life from the API servers whose machines ssh does not reach.
 *
 * @param layout without those machines
 */
record LostApiServers(Layout layout, Hosts hosts) {
  /** Fails if one of them may still use the members of this side. */
  void requireGone(boolean ofOldMembers) throws IOException, InterruptedException {
    Connections clients = new ConnectedClients(layout, hosts).list(ofOldMembers, Instant.now());
    if (clients.programs().isEmpty() && clients.error().isEmpty()) {
      return;
    }
    List<String> running =
        hosts.apiServerAddresses(
            layout
                .source()
                .withEndpoints(layout.allEndpoints().stream().map(Endpoint::parse).toList()));
    // API servers can be set up to advertise nothing. Any client may then be one.
    List<String> candidates = running.isEmpty() ? clients.programs() : outOfReach(running);
    if (!candidates.isEmpty()) {
      throw new LodestoneException(
          "the cluster is still used by " + String.join(", ", candidates),
          "restore the access to that machine, or shut it down and wait a minute; then finish by force again");
    }
  }

  /** Returns the addresses that belong to no old machine that answers. */
  private List<String> outOfReach(List<String> addresses) throws IOException, InterruptedException {
    List<String> others = new ArrayList<>(addresses);
    for (String name : layout.oldHosts()) {
      try {
        others.removeAll(hosts.ask(name, Host::addresses));
      } catch (UnreachableHostsException e) {
        // If it has a running API server, that stays in the result.
      }
    }
    return others;
  }
}
