package io.lodestone.migrate;

import io.lodestone.api.LodestoneException;
import io.lodestone.migrate.journal.MachineChange;
import java.io.Closeable;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The old and new machines of a migration. The migration decides when to change them, and journals
 * each change. Implementations are thread-safe.
 */
@NullMarked
public interface Machines extends Closeable {
  /** The name of the checks that say what the new machines do not get. The report repeats them. */
  String LEFT_OUT = "left out";

  /** Checks whether the changes can succeed, and describes them. Valid before the first change. */
  List<PreflightCheck> check() throws IOException, InterruptedException;

  /** Returns all changes, in order. Valid before the first change, so the journal keeps them. */
  List<MachineChange> plan() throws IOException, InterruptedException;

  /**
   * Returns what {@link #undo} will need, as a short text without secrets. Changes nothing, and is
   * asked only before the first attempt at the change.
   */
  String stateBefore(MachineChange change) throws IOException, InterruptedException;

  /**
   * Makes a change. It may be repeated, also after it has failed halfway.
   *
   * @param variables for {@code START_MEMBER}, those that a start command gets
   */
  void apply(MachineChange change, Map<String, String> variables)
      throws IOException, InterruptedException;

  /**
   * Makes a change of the cutover although other machines, old or new, may be gone. By default, the
   * same as {@link #apply}.
   */
  default void applyByForce(MachineChange change) throws IOException, InterruptedException {
    apply(change, Map.of());
  }

  /**
   * Whether no connection can be made to the change's own machine. Only then may a forced finish
   * give up its API server. By default true, which leaves the decision to whether its member
   * answers.
   */
  default boolean isUnreachable(MachineChange change) throws IOException, InterruptedException {
    return true;
  }

  /**
   * Fails if an API server may still run on one of these unreachable machines, which have no member
   * that would show it. By default, fails while any client is connected.
   *
   * @param ofOldMembers whether the old members are about to be removed, or else the new ones
   */
  default void requireApiServersGone(List<String> unreachable, boolean ofOldMembers)
      throws IOException, InterruptedException {
    List<String> clients = connectedClients(ofOldMembers);
    if (!clients.isEmpty()) {
      throw new LodestoneException(
          "clients are still connected: " + String.join(", ", clients), "move or stop them");
    }
  }

  /**
   * Fails if a member or an API server may still run on one of these unreachable machines, which
   * each have an old member. At least as many old members are down, and by default that is enough.
   *
   * @param answering the names of the old members that answer
   * @param ofOldMembers as for {@link #requireApiServersGone}
   */
  default void requireShutDown(
      List<String> unreachable, List<String> answering, boolean ofOldMembers)
      throws IOException, InterruptedException {}

  /** Takes back a change that was made wholly, in part or not at all. It may be repeated. */
  void undo(MachineChange change, String stateBefore) throws IOException, InterruptedException;

  /**
   * Fails unless the API servers and the backup work without the old members. Changes nothing.
   *
   * @param planned what {@link #plan} has returned
   */
  void verify(List<MachineChange> planned) throws IOException, InterruptedException;

  /**
   * Describes each other program that is connected to the old members, or else to the new ones.
   * Fails if a machine cannot be asked.
   */
  List<String> connectedClients(boolean ofOldMembers) throws IOException, InterruptedException;

  /**
   * Like {@link #connectedClients}, but may return the clients of the machines that answer, with an
   * error for the others.
   */
  default RemainingClients.Connections connections(boolean ofOldMembers, Instant now)
      throws IOException, InterruptedException {
    return new RemainingClients.Connections(now, connectedClients(ofOldMembers), Optional.empty());
  }

  /** Closes the connections to the machines. The next call opens them again. */
  @Override
  void close() throws IOException;
}
