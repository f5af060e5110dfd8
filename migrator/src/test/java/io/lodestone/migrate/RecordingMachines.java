package io.lodestone.migrate;

import io.lodestone.migrate.clients.HookRunner;
import io.lodestone.migrate.journal.MachineChange;
import io.lodestone.migrate.journal.MachineChange.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.NullMarked;

/** Starts the real member {@code new1}, and only records the other changes. Thread-safe. */
@NullMarked
final class RecordingMachines implements Machines {
  final List<String> calls = new CopyOnWriteArrayList<>();
  final List<String> clients = new CopyOnWriteArrayList<>();
  private final JoiningMembers joining;
  private final HookRunner shell;

  RecordingMachines(JoiningMembers joining, Path log) {
    this.joining = joining;
    this.shell = new HookRunner(log, Map.of(), Move.TIMEOUT);
  }

  @Override
  public List<PreflightCheck> check() {
    return List.of(
        PreflightCheck.fine("machines", "all answer"),
        PreflightCheck.warning(LEFT_OUT, "no repair", "install it"),
        PreflightCheck.warning(LEFT_OUT, "no log file", "read the journal"));
  }

  @Override
  public List<MachineChange> plan() {
    return List.of(
        new MachineChange(Kind.START_MEMBER, "new1"),
        new MachineChange(Kind.MOVE_API_SERVER, "m1"),
        new MachineChange(Kind.RETIRE_MEMBER, "m1"));
  }

  @Override
  public String stateBefore(MachineChange change) {
    return "";
  }

  @Override
  public void apply(MachineChange change, Map<String, String> variables)
      throws IOException, InterruptedException {
    calls.add(change.kind().name());
    if (change.kind() == Kind.START_MEMBER) {
      shell.with(variables).run("start", Optional.of(joining.startCommand()));
    }
  }

  @Override
  public void undo(MachineChange change, String stateBefore) {
    calls.add("undo " + change.kind());
  }

  @Override
  public void verify(List<MachineChange> planned) {
    calls.add("verify");
  }

  @Override
  public List<String> connectedClients(boolean ofOldMembers) {
    return List.copyOf(clients);
  }

  @Override
  public void close() {
    calls.add("close");
  }
}
