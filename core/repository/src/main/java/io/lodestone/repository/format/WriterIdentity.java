package io.lodestone.repository.format;

/**
 * Identifies the process that writes a backup. If a second agent finds the repository taken, it
 * shows this identity to its operator. Immutable.
 *
 * @param agentId chosen by the operator or generated once; the same after a restart
 * @param pid process id on {@code host}
 */
public record WriterIdentity(String agentId, String host, long pid) {
  private static final String RECOVERY = "lodestone-recover";

  /** The identity of this process while it stores an agent's outage journal for a restore. */
  public static WriterIdentity ofRecovery() {
    return here(RECOVERY);
  }

  /** Whether {@link #ofRecovery} has made this identity. */
  public boolean belongsToRecovery() {
    return agentId.equals(RECOVERY);
  }

  /** The identity of this process. */
  public static WriterIdentity here(String agentId) {
    return new WriterIdentity(agentId, ThisHost.name(), ProcessHandle.current().pid());
  }

  /** Whether both have the same name and host, whichever their processes are. */
  public boolean isSameAgentAs(WriterIdentity other) {
    return agentId.equals(other.agentId) && host.equals(other.host);
  }

  @Override
  public String toString() {
    return "agent " + agentId + " on " + host + " (process " + pid + ")";
  }
}
