package io.lodestone.console.audit;

import java.time.Instant;

/**
 * One line of the audit log. It never has a value of a key. Immutable.
 *
 * @param address where the request came from
 * @param subject the key, prefix, object or member that the action is about
 * @param revision the cluster's revision before the change; for one key, the revision of the
 *     version that is replaced
 * @param result {@code started}, then {@code done}, {@code incomplete} or {@code failed}
 */
public record AuditEntry(
    Instant at,
    String user,
    String address,
    String cluster,
    String action,
    String subject,
    long revision,
    String result,
    String detail) {
  public static final String STARTED = "started";
  public static final String DONE = "done";
  public static final String INCOMPLETE = "incomplete";
  public static final String FAILED = "failed";

  /** The entry for the end of this action. */
  public AuditEntry ended(Instant now, String how, String summary) {
    return new AuditEntry(now, user, address, cluster, action, subject, revision, how, summary);
  }
}
