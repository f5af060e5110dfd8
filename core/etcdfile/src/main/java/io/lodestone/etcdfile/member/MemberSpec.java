package io.lodestone.etcdfile.member;

import java.util.List;

/**
 * The specification of a member of a new cluster: its {@code --name} and its peer URLs. Immutable.
 */
public record MemberSpec(String name, List<String> peerUrls) {
  public MemberSpec {
    peerUrls = List.copyOf(peerUrls);
    if (name.isBlank() || peerUrls.isEmpty()) {
      throw new IllegalArgumentException("a member needs a name and a peer URL");
    }
  }
}
