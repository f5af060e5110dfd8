package io.lodestone.restore.machine.find;

import com.google.common.collect.Maps;
import io.lodestone.api.LodestoneException;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.Service;
import io.lodestone.restore.machine.container.InitContainerPlatform;
import io.lodestone.restore.machine.kubeadm.ControlPlanePlatform;
import io.lodestone.restore.machine.platform.ClusterAddresses;
import io.lodestone.restore.machine.platform.InstallationRecord;
import io.lodestone.restore.machine.platform.MachineScan;
import io.lodestone.restore.machine.platform.MemberDescription;
import io.lodestone.restore.machine.platform.Platform;
import io.lodestone.restore.machine.units.UnitFile;
import io.lodestone.restore.remedy.RecoveryRemedy;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Asks all platforms for a machine's members, and chooses one. Confined to one thread. */
public final class InstallationFinder {
  private static final String STEPS_BY_HAND =
      "stop etcd, move everything out of its data directory, restore into that directory under the member's name, give the files to etcd's user, and start etcd";

  private final Machine machine;
  private final ClusterAddresses cluster;
  private final Map<Service, MemberDescription> described = new HashMap<>();

  /**
   * The members of a machine.
   *
   * @param failures why the others could not be described, by their names
   */
  private record Members(
      List<MemberDescription> described, Map<String, LodestoneException> failures) {}

  public InstallationFinder(Machine machine) {
    this(machine, ClusterAddresses.of(List.of()));
  }

  private InstallationFinder(Machine machine, ClusterAddresses cluster) {
    this.machine = machine;
    this.cluster = cluster;
  }

  /**
   * Returns a finder for the cluster with these client or peer URLs. It chooses that cluster's
   * member, and refuses another one beside it. Without URLs, it chooses the one that is backed up.
   */
  public InstallationFinder forCluster(Collection<String> urls) {
    return new InstallationFinder(machine, ClusterAddresses.of(urls));
  }

  /**
   * Fails with a hint if there is no member, or several and nothing says which.
   *
   * @param named a {@link MemberDescription#name}
   */
  public MemberDescription describe(Optional<String> named)
      throws IOException, InterruptedException {
    Optional<MemberDescription> member = choose(named);
    if (member.isEmpty()) {
      throw none(named);
    }
    return member.get();
  }

  /**
   * As {@link #describe}, but takes the member on etcd's standard port if nothing else says which.
   * Only for work that changes no member.
   */
  public MemberDescription describeMain(Optional<String> named)
      throws IOException, InterruptedException {
    try {
      return describe(named);
    } catch (InvalidConfigException e) {
      List<MemberDescription> standard =
          described.values().stream()
              .filter(member -> member.installation().access().endpoint().matches(".*:2379/?"))
              .toList();
      if (standard.size() != 1 || !e.remedies().contains(RecoveryRemedy.NAME_INSTALLATION)) {
        throw e;
      }
      return standard.get(0);
    }
  }

  /** As {@link #describe}. */
  public Installation find(Optional<String> named) throws IOException, InterruptedException {
    return describe(named).installation();
  }

  /** As {@link #find}, but also accepts a machine whose control plane uses an external etcd. */
  public Installation findMemberOrControlPlane(Optional<String> named)
      throws IOException, InterruptedException {
    Optional<Installation> controlPlane =
        named.isEmpty() ? ControlPlanePlatform.find(machine) : Optional.empty();
    if (controlPlane.isPresent() && hasLeftThisMachine(controlPlane.get().clientUrls())) {
      return controlPlane.get();
    }
    Optional<MemberDescription> member = choose(named);
    if (member.isPresent()) {
      return member.get().installation();
    }
    MachineScan scan = new MachineScan(machine, named);
    for (Platform platform : Platforms.all()) {
      Optional<Installation> found = platform.controlPlane(scan);
      if (found.isPresent()) {
        return found.get();
      }
    }
    throw none(named);
  }

  /** Whether the members here are only retired ones, or of other clusters than the API server's. */
  private boolean hasLeftThisMachine(List<String> apiServerEndpoints)
      throws IOException, InterruptedException {
    Members members = scan(Optional.empty(), name -> true);
    boolean elsewhere =
        !Collections.disjoint(
            cluster.addresses(), ClusterAddresses.of(apiServerEndpoints).addresses());
    for (MemberDescription member : members.described()) {
      boolean retired =
          Platforms.of(member.installation()).isRetired(machine, member.installation());
      boolean meant =
          cluster.addresses().isEmpty() ? isRecorded(member) : cluster.sharesPortWith(member);
      if (member.hasAnyUrl(apiServerEndpoints) || (meant && !retired)) {
        return false;
      }
      elsewhere |= meant;
    }
    return elsewhere && members.failures().isEmpty();
  }

  private boolean isRecorded(MemberDescription member) {
    return InstallationRecord.read(machine, member.name()).isPresent();
  }

  /** Returns the member that etcd's variables describe, which runs in another container. */
  public Installation inContainer(Map<String, String> variables)
      throws IOException, InterruptedException {
    return remember(InitContainerPlatform.fromVariables(machine, variables)).installation();
  }

  /** Returns all members that can be described, of any cluster. */
  public List<MemberDescription> all() throws IOException, InterruptedException {
    return scan(Optional.empty(), name -> true).described();
  }

  /** Whether a retirement has left nothing for {@link #find} to find. */
  public boolean findsOnlyRetired(Optional<String> named) throws IOException, InterruptedException {
    return Stream.of(Installation.Kind.values())
            .filter(kind -> named.map(kind.toString()::equals).orElse(true))
            .anyMatch(kind -> Platforms.of(kind).hasRetiredMember(machine))
        && choose(named).isEmpty();
  }

  /** Returns those of them that have one of the cluster's URLs. */
  public List<MemberDescription> allInCluster() throws IOException, InterruptedException {
    return all().stream().filter(cluster::includes).toList();
  }

  /**
   * @param wanted says which members of a {@linkplain Platform#isSecondary secondary} platform
   *     count beside others
   */
  private Members scan(Optional<String> named, Predicate<String> wanted)
      throws IOException, InterruptedException {
    MachineScan scan = new MachineScan(machine, named);
    Members members = new Members(new ArrayList<>(), new LinkedHashMap<>());
    for (Platform platform : Platforms.all()) {
      boolean yields =
          platform.isSecondary()
              && !(members.described().isEmpty() && members.failures().isEmpty());
      for (String name : platform.names(scan)) {
        if (yields && !wanted.test(name)) {
          continue;
        }
        if (named.isEmpty()
            || name.equals(named.get())
            || name.equals(UnitFile.withSuffix(named.get()))) {
          try {
            members.described().add(remember(platform.describe(scan, name)));
          } catch (LodestoneException e) {
            members.failures().put(name, e);
          }
        }
      }
    }
    return members;
  }

  private MemberDescription remember(MemberDescription member) {
    described.put(member.installation().member(), member);
    return member;
  }

  private Optional<MemberDescription> choose(Optional<String> named)
      throws IOException, InterruptedException {
    Members members = scan(named, name -> InstallationRecord.read(machine, name).isPresent());
    List<MemberDescription> found = members.described();
    // The member that cannot be described may be the one that is meant.
    if (!members.failures().isEmpty() && found.stream().noneMatch(cluster::includes)) {
      throw members.failures().values().iterator().next();
    }
    found = prefer(prefer(found, cluster::includes), cluster::sharesPortWith);
    if (cluster.addresses().isEmpty() || found.stream().allMatch(cluster::includes)) {
      found = prefer(found, this::isRecorded);
    }
    if (found.size() > 1) {
      throw new InvalidConfigException(
              machine.hostName()
                  + " has several members: "
                  + found.stream().map(MemberDescription::name).collect(Collectors.joining(", ")),
              "choose one of them")
          .remediedBy(RecoveryRemedy.NAME_INSTALLATION);
    }
    if (named.isPresent() && !found.isEmpty()) {
      requireInCluster(found.get(0).installation());
    }
    return found.stream().findFirst();
  }

  private static List<MemberDescription> prefer(
      List<MemberDescription> members, Predicate<MemberDescription> wanted) {
    List<MemberDescription> matching = members.stream().filter(wanted).toList();
    return matching.isEmpty() ? members : matching;
  }

  /** Fails with a hint if the cluster's member on this machine is another one than this. */
  public void requireInCluster(Installation chosen) throws IOException, InterruptedException {
    if (cluster.addresses().isEmpty()) {
      return;
    }
    List<MemberDescription> members = allInCluster();
    Optional<MemberDescription> own =
        described.values().stream()
            .filter(member -> member.installation().dataDirectory().equals(chosen.dataDirectory()))
            .findFirst();
    // One machine may also run several members of the same cluster.
    if (own.isPresent()
        && !cluster.includes(own.get())
        && !members.isEmpty()
        && members.stream().noneMatch(ClusterAddresses.initialOf(own.get())::includes)) {
      throw new InvalidConfigException(
          own.get().name()
              + " belongs to another cluster; this cluster's member on "
              + machine.hostName()
              + " is "
              + members.get(0).name(),
          "choose "
              + members.get(0).name()
              + ", or use the settings and the backup of the cluster of "
              + own.get().name());
    }
  }

  /** Returns the description of a member; empty unless this finder has found it. */
  public Optional<MemberDescription> descriptionOf(Installation found) {
    return Optional.ofNullable(described.get(found.member()));
  }

  /** Returns whether a member that this finder has found would drop all others when it starts. */
  public boolean forcesNewCluster(Installation found) {
    return descriptionOf(found).filter(MemberDescription::forcesNewCluster).isPresent();
  }

  /** Returns the comma-separated values of a flag of a member that this finder has found. */
  public List<String> setting(Installation found, String flag) {
    return descriptionOf(found).map(member -> member.settings().list(flag)).orElse(List.of());
  }

  /** Returns all flags of a member that this finder has found, except empty ones. */
  public Map<String, String> settings(Installation found) {
    return Maps.filterValues(
        descriptionOf(found).map(member -> member.settings().values()).orElse(Map.of()),
        value -> !value.isBlank());
  }

  /** Returns the file that such a member means by a path in its settings. */
  public Path file(Installation found, String path) {
    return machine.resolve(
        descriptionOf(found).map(member -> member.paths().apply(path)).orElse(path));
  }

  private LodestoneException none(Optional<String> named) throws IOException, InterruptedException {
    Podman.refuse(machine);
    Optional<UnitFile> unit = UnitFile.read(machine, UnitFile.withSuffix(named.orElse("etcd")));
    if (unit.isPresent()) {
      return new LodestoneException(
              unit.get().name()
                  + " on "
                  + machine.hostName()
                  + " runs "
                  + unit.get().launch()
                  + ", and no etcd member was seen running in it",
              "if that is a wrapper, set up the backup as root while etcd runs. To restore without that: "
                  + STEPS_BY_HAND)
          .remediedBy(RecoveryRemedy.RESTORE_BY_HAND);
    }
    return new LodestoneException(
            named.map(name -> name + " runs no etcd on ").orElse("no etcd is set up on ")
                + machine.hostName(),
            "on a fresh machine, install its programs first, and use a backup that includes its files. If etcd is started in a way that was not recognized: "
                + STEPS_BY_HAND)
        .remediedBy(RecoveryRemedy.RESTORE_BY_HAND);
  }
}
