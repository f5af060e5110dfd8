package io.lodestone.restore;

import io.lodestone.api.LodestoneException;
import io.lodestone.etcdfile.member.ClusterSpec;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.restore.remedy.RestoreRemedy;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.settings.MemberUrls;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Parses the value of etcd's {@code --initial-cluster}: the names and peer URLs of the members for
 * which a restore or a migration makes data directories.
 */
public final class InitialCluster {
  private InitialCluster() {}

  /** Parses {@code name=url,name=url} as a cluster with etcd's default token. */
  public static ClusterSpec parse(String members) {
    return ClusterSpec.of(members(members));
  }

  /**
   * Parses the members with the checks that etcd makes. Names must also be valid as names of
   * directories.
   *
   * @param entries {@code name=url} each; a member with several URLs has one entry for each
   */
  public static ClusterSpec parse(String token, List<String> entries) {
    return new ClusterSpec(token, members(String.join(",", entries)));
  }

  /**
   * Returns the cluster of the members that a source {@linkplain Restore#members records}, after
   * the same checks. Fails if there are none.
   */
  public static ClusterSpec ofRecorded(String token, List<MemberSpec> recorded) {
    if (recorded.isEmpty()) {
      throw unusable("the source records no members");
    }
    if (recorded.stream().map(MemberSpec::name).distinct().count() < recorded.size()) {
      throw unusable("the source records several members with the same name: " + format(recorded));
    }
    try {
      return parse(token, List.of(format(recorded)));
    } catch (InvalidConfigException e) {
      throw unusable("the members recorded in the source cannot be used: " + e.getMessage());
    }
  }

  /** Returns the members in the form of etcd's flag. */
  public static String format(List<MemberSpec> members) {
    return members.stream()
        .flatMap(member -> member.peerUrls().stream().map(url -> member.name() + "=" + url))
        .collect(Collectors.joining(","));
  }

  private static LodestoneException unusable(String message) {
    return new InvalidConfigException(message, "list the members of the new cluster")
        .remediedBy(RestoreRemedy.NAME_MEMBERS);
  }

  private static List<MemberSpec> members(String text) {
    Map<String, List<String>> urls = MemberUrls.cluster(text);
    for (String name : urls.keySet()) {
      if (name.contains("/") || name.equals(".") || name.equals("..")) {
        throw new InvalidConfigException(
            "'" + name + "' cannot be the name of a member's directory",
            "choose a name without slashes");
      }
    }
    return urls.entrySet().stream().map(e -> new MemberSpec(e.getKey(), e.getValue())).toList();
  }
}
