package io.lodestone.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.LeaseId;
import io.lodestone.api.Revision;
import io.lodestone.api.etcdserverpb.MemberListResponse;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem.LeaseState;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * What differs if the server is kine, which serves Kubernetes' part of etcd's API from an SQL
 * database. The facts are from kine's {@code pkg/server} and {@code pkg/logstructured}. Stateless.
 */
@NullMarked
public final class Kine {
  /** All keys of Kubernetes and k3s. kine has no range without an end, and keys of its own. */
  public static final KeyRange KEYS = KeyRange.prefix(ByteString.copyFromUtf8("/"));

  /** The object whose UID tells one Kubernetes cluster from another. */
  static final RangeRequest SYSTEM_NAMESPACE =
      RangeRequest.newBuilder()
          .setKey(ByteString.copyFromUtf8("/registry/namespaces/kube-system"))
          .build();

  private static final Pattern UID = Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");
  private static final String NAME = "kine";
  private static final ByteString GAP = ByteString.copyFromUtf8("gap-");

  private Kine() {}

  static boolean isSenderOf(MemberListResponse members) {
    return members.getHeader().getClusterId() == 0
        && members.getMembersCount() == 1
        && members.getMembers(0).getName().equals(NAME);
  }

  /** Makes up for the id that kine lacks. Without that namespace, all have the same. */
  static long clusterId(RangeResponse systemNamespace) {
    String identity =
        systemNamespace.getKvsList().stream()
            .flatMap(namespace -> UID.matcher(namespace.getValue().toString(ISO_8859_1)).results())
            .map(MatchResult::group)
            .findFirst()
            .orElse(NAME);
    return Hashing.sha256().hashString(identity, ISO_8859_1).asLong();
  }

  /** kine counts no versions. A key gets 1 until it is first changed, and 2 from then on. */
  public static KeyValue withVersion(KeyValue key) {
    return key.toBuilder()
        .setVersion(key.getCreateRevision() == key.getModRevision() ? 1 : 2)
        .build();
  }

  static RangeResponse withVersions(RangeResponse page) {
    return page.toBuilder()
        .clearKvs()
        .addAllKvs(page.getKvsList().stream().map(Kine::withVersion).toList())
        .build();
  }

  /** The id of a lease is its TTL in seconds. */
  public static LeaseState lease(long id) {
    return new LeaseState(new LeaseId(id), id, 0);
  }

  /** Stands for a revision that changed none of {@link #KEYS}, as in kine's own table. */
  public static RevisionRecord gap(long revision) {
    return RevisionRecord.delete(
        new Revision(revision, 0), GAP.concat(ByteString.copyFromUtf8(Long.toString(revision))));
  }

  static boolean isGap(RevisionRecord row) {
    return row.tombstone() && row.key().startsWith(GAP);
  }
}
