package io.lodestone.restore;

import io.lodestone.etcdfile.member.ClusterSpec;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.settings.MemberUrls;
import java.util.List;
import java.util.Map;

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
