package io.lodestone.relocation;

import com.google.common.collect.Maps;
import io.lodestone.relocation.host.Host;
import io.lodestone.relocation.host.OldMember;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What the old machines have now, by host.
 *
 * @param agents the hosts whose agent backs the cluster up
 */
record OldMachines(Map<String, OldMember.Facts> members, List<String> agents) {

  static OldMachines survey(Layout layout, Hosts hosts) throws IOException, InterruptedException {
    Map<String, OldMember.Facts> members = new LinkedHashMap<>();
    List<String> agents = new ArrayList<>();
    for (String name : layout.oldHosts()) {
      members.put(name, hosts.ask(name, Host::oldMember));
      if (hosts.ask(name, host -> host.hasAgent(layout.allEndpoints()))) {
        agents.add(name);
      }
    }
    return new OldMachines(members, agents);
  }

  /** The member whose settings the new ones get. */
  OldMember.Facts model() {
    return members.values().iterator().next();
  }

  List<String> controlPlanes() {
    return List.copyOf(Maps.filterValues(members, OldMember.Facts::kubeadm).keySet());
  }
}
