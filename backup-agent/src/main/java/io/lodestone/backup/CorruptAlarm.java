package io.lodestone.backup;

import com.google.common.base.Suppliers;
import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.AlarmType;
import io.lodestone.client.EtcdConnection;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Asks whether a cluster has a CORRUPT alarm, by which a migration also fences its source. */
public final class CorruptAlarm {

  private static final Duration LIST_EVERY = Duration.ofMinutes(1);

  private CorruptAlarm() {}

  /**
   * The status of a member shows the alarm at no cost. A user with only a prefix may not read that,
   * and lists the alarms instead. That goes through Raft's log, so it is done less often.
   */
  public static BooleanSupplier of(EtcdConnection connection, Optional<ByteString> prefix) {
    if (prefix.isEmpty() || connection.isKine()) {
      return () -> isInStatus(connection);
    }
    return Suppliers.memoizeWithExpiration(
            () -> !connection.alarms(AlarmType.CORRUPT).isEmpty(), LIST_EVERY)
        ::get;
  }

  /** Whether the member that answers first reports the alarm. */
  public static boolean isInStatus(EtcdConnection connection) {
    return connection.anyStatus().alarms().stream()
        .anyMatch(alarm -> alarm.getAlarm() == AlarmType.CORRUPT);
  }
}
