package io.lodestone.client;

import com.google.common.base.Enums;
import io.lodestone.api.etcdserverpb.AlarmMember;
import io.lodestone.api.etcdserverpb.AlarmType;
import io.lodestone.api.etcdserverpb.StatusResponse;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * What a member has said about itself at an endpoint. Immutable.
 *
 * @param name as in the member list; empty if that was not read, or lacks the member
 */
@NullMarked
public record MemberStatus(String name, Endpoint endpoint, StatusResponse status) {
  private static final Pattern ALARM =
      Pattern.compile("(?:memberID: ?([0-9]+)\\s+)?alarm: ?(\\w+)");

  public MemberStatus(Endpoint endpoint, StatusResponse status) {
    this("", endpoint, status);
  }

  public long id() {
    return status.getHeader().getMemberId();
  }

  /** The revision that the member has applied, which may be earlier than the cluster's newest. */
  public long revision() {
    return status.getHeader().getRevision();
  }

  public boolean hasLeader() {
    return status.getLeader() != 0;
  }

  public boolean leads() {
    return hasLeader() && status.getLeader() == id();
  }

  /** A replica calls itself a learner too. */
  public boolean isLearner() {
    return status.getIsLearner();
  }

  /**
   * The alarms of the whole cluster. A status has them among its errors, as in {@code memberID:42
   * alarm:CORRUPT}, so they need no quorum, unlike {@link EtcdConnection#alarms}.
   */
  public List<AlarmMember> alarms() {
    return status.getErrorsList().stream()
        .flatMap(error -> ALARM.matcher(error).results())
        .map(
            found ->
                AlarmMember.newBuilder()
                    .setMemberID(
                        found.group(1) == null ? 0 : Long.parseUnsignedLong(found.group(1)))
                    .setAlarm(
                        Enums.getIfPresent(AlarmType.class, found.group(2)).or(AlarmType.NONE))
                    .build())
        .toList();
  }
}
