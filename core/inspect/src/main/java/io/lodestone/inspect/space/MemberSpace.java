package io.lodestone.inspect.space;

import io.lodestone.api.KeyText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.client.Endpoint;
import io.lodestone.client.MemberStatus;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The size of a voting member's database. Immutable.
 *
 * @param sizeBytes what counts against the quota, including free pages
 * @param quotaBytes empty if it is not known
 */
public record MemberSpace(
    long id,
    String name,
    Endpoint endpoint,
    boolean leader,
    long sizeBytes,
    long inUseBytes,
    Optional<Long> quotaBytes) {

  static MemberSpace of(MemberStatus voter, Optional<Long> quotaBytes) {
    return new MemberSpace(
            voter.id(), nameOf(voter.id(), voter.name()), voter.endpoint(), false, 0, 0, quotaBytes)
        .with(voter.status());
  }

  /** A member that has never started has no name. */
  static String nameOf(long id, String name) {
    return name.isEmpty() ? Long.toHexString(id) : KeyText.visible(name);
  }

  /** Whether the database has reached this share of the quota; false if that is not known. */
  boolean isAbove(int percent) {
    return quotaBytes.filter(quota -> sizeBytes * 100.0 >= (double) quota * percent).isPresent();
  }

  /** Fails if none is, and the quota of one is not known. */
  static boolean anyAbove(List<MemberSpace> members, int percent) {
    if (members.stream().anyMatch(member -> member.isAbove(percent))) {
      return true;
    }
    for (MemberSpace member : members) {
      if (member.quotaBytes().isEmpty()) {
        throw new LodestoneException(
                "member " + member.name() + " reports no quota in its status or its metrics",
                "specify its quota")
            .remediedBy(ReclaimRemedy.NAME_QUOTA);
      }
    }
    return false;
  }

  MemberSpace with(StatusResponse status) {
    return new MemberSpace(
        id,
        name,
        endpoint,
        status.getLeader() == id,
        status.getDbSize(),
        status.getDbSizeInUse(),
        quotaBytes);
  }

  /** For example {@code m1 has 7.5 MiB of a quota of 8.0 MiB}. */
  String usage() {
    return name
        + " has "
        + mebibytes(sizeBytes)
        + quotaBytes.map(quota -> " of a quota of " + mebibytes(quota)).orElse("");
  }

  static String mebibytes(long bytes) {
    return String.format(Locale.ROOT, "%.1f MiB", bytes / 1048576.0);
  }
}
