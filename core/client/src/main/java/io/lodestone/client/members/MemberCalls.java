package io.lodestone.client.members;

import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.client.Endpoint;
import java.util.List;

/** etcd's membership API. Each call goes to one member, once, and fails as etcd's client does. */
public interface MemberCalls {

  List<Endpoint> endpoints();

  StatusResponse status(Endpoint member);

  /** Returns the revision of a linearizable read, which needs a quorum. */
  long revision(Endpoint member);

  List<Member> list(Endpoint member);

  Member addLearner(Endpoint leader, List<String> peerUrls);

  Member addVoter(Endpoint leader, List<String> peerUrls);

  void promote(Endpoint leader, long id);

  void remove(Endpoint leader, long id);

  void moveLeader(Endpoint leader, long successor);
}
