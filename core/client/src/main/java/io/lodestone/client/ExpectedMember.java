package io.lodestone.client;

import io.lodestone.api.etcdserverpb.ResponseHeader;
import java.util.Set;
import java.util.function.LongPredicate;
import org.jspecify.annotations.NullMarked;

/**
 * The members that may answer at an endpoint. Immutable.
 *
 * @param complaint ends the message about any other member
 */
@NullMarked
record ExpectedMember(LongPredicate ids, String complaint) {
  static ExpectedMember only(long id) {
    return new ExpectedMember(seen -> seen == id, "not to member " + Long.toHexString(id));
  }

  static ExpectedMember anyExcept(Set<Long> ids) {
    Set<Long> excluded = Set.copyOf(ids);
    return new ExpectedMember(seen -> !excluded.contains(seen), "which must not be read");
  }

  /** A header without an id, such as kine's, contradicts nothing. */
  boolean accepts(ResponseHeader header) {
    return header.getMemberId() == 0 || ids.test(header.getMemberId());
  }

  UnavailableException mismatch(Endpoint endpoint, ResponseHeader header, boolean neverSent) {
    return new UnavailableException(
        endpoint + " leads to member " + Long.toHexString(header.getMemberId()) + ", " + complaint,
        ClusterSurvey.USE_OWN_ENDPOINTS,
        neverSent,
        null);
  }
}
