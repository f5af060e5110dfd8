package io.lodestone.restore.machine.kept;

import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.docker.DockerService;
import io.lodestone.restore.machine.find.InstallationFinder;
import io.lodestone.restore.machine.platform.ClusterAddresses;
import io.lodestone.restore.machine.platform.InstallationRecord;
import io.lodestone.restore.machine.platform.MemberDescription;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Divides a machine's members into those of one backed-up cluster, and all others. It asks no
 * server, so the answer is the same while etcd is down. Immutable.
 */
@NullMarked
record OwnMembers(List<MemberDescription> own, List<MemberDescription> others) {
  /**
   * Takes the members that the endpoints name. If they name none, as with a load balancer, it takes
   * those with an {@link InstallationRecord}. Without any record, it leaves out only containers.
   */
  static OwnMembers on(Machine machine, Collection<String> endpoints)
      throws IOException, InterruptedException {
    List<MemberDescription> all = new InstallationFinder(machine).all();
    Set<String> recorded =
        InstallationRecord.all(machine).stream()
            .map(InstallationRecord::name)
            .collect(Collectors.toSet());
    // A stopped container may have had the same port.
    List<MemberDescription> named =
        all.stream()
            .filter(member -> member.hasAnyUrl(endpoints) || publishesAny(member, endpoints))
            .filter(
                member ->
                    !isContainer(member)
                        || member.installation().member().wanted()
                        || recorded.contains(member.name()))
            .toList();
    List<MemberDescription> own =
        all.stream()
            .filter(
                member -> {
                  if (!named.isEmpty()) {
                    return named.contains(member) || isPeerOfAny(member, named);
                  }
                  return recorded.isEmpty()
                      ? !isContainer(member)
                      : recorded.contains(member.name());
                })
            .toList();
    return new OwnMembers(own, all.stream().filter(member -> !own.contains(member)).toList());
  }

  private static boolean isContainer(MemberDescription member) {
    return member.installation().member() instanceof DockerService;
  }

  private static boolean publishesAny(MemberDescription member, Collection<String> endpoints) {
    Set<String> addresses = ClusterAddresses.of(endpoints).addresses();
    return member.installation().member() instanceof DockerService service
        && service.container().publishedPorts().stream()
            .anyMatch(port -> addresses.contains("localhost:" + port));
  }

  /** Containers of different projects may all call their member "etcd". */
  private static boolean isPeerOfAny(MemberDescription member, List<MemberDescription> named) {
    return !isContainer(member)
        && named.stream()
            .filter(one -> !one.installation().member().hasOwnNetwork())
            .anyMatch(one -> ClusterAddresses.initialOf(one).includes(member));
  }
}
