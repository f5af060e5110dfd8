package io.lodestone.migrate.journal;

import org.jspecify.annotations.NullMarked;

/**
 * One change that a migration makes to a machine.
 *
 * @param member the name of a new member, or any name by which {@code Machines} knows an old one
 */
@NullMarked
public record MachineChange(Kind kind, String member) {

  /** What is changed. */
  public enum Kind {
    /** Configures and starts a new member, once it was added as a learner. */
    START_MEMBER,
    /** Starts a backup agent on a new machine, once all new members vote. */
    START_AGENT,
    /** At the cutover, points an API server at the new members, and waits until it is ready. */
    MOVE_API_SERVER,
    /** At the cutover, points an old machine's backup agent at the new members. */
    MOVE_AGENT,
    /** At the cutover, tells kubeadm that etcd is external. */
    UPDATE_KUBEADM_CONFIG,
    /** Stops an old member for good, once it was removed. This is never undone. */
    RETIRE_MEMBER,
    /**
     * Turns an old member's automatic repair off, before all other changes. A rejoin would give it
     * an id that the migration does not remove.
     */
    DISABLE_REPAIR,
    /**
     * Takes the old members out of a new member's settings, once they were retired. This is never
     * undone.
     */
    WRITE_FINAL_MEMBERS,
    /** Turns a new member's automatic repair on, as the last change. */
    ENABLE_REPAIR
  }
}
