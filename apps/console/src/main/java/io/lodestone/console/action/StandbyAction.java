package io.lodestone.console.action;

import io.lodestone.api.Operation;
import io.lodestone.client.ReplicaControl;
import io.lodestone.client.ReplicaState;
import io.lodestone.console.keys.Moment;
import io.lodestone.console.monitor.ReplicaHealth;
import io.lodestone.console.text.Formats;
import io.lodestone.console.text.ShellCommand;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;

/**
 * Pauses a standby, lets it follow again, or rolls it forward, as {@code lodestone replica} does.
 */
@NullMarked
record StandbyAction(
    ConfiguredReplica standby,
    String verb,
    String effect,
    ShellCommand command,
    ConfiguredReplica.Call<ReplicaState> call)
    implements Action {

  static Action pause(ConfiguredReplica standby) {
    return new StandbyAction(
        standby,
        "Pause",
        "The standby stays at its revision until it is resumed, also after a restart. A promotion then takes it as it is.",
        standby.command("pause"),
        ReplicaControl::pause);
  }

  static Action resume(ConfiguredReplica standby) {
    return new StandbyAction(
        standby,
        "Resume",
        "The standby applies every change that is older than its delay, mistakes included. It cannot go back.",
        standby.command("resume"),
        ReplicaControl::resume);
  }

  static Action rollForward(ConfiguredReplica standby, Moment moment) {
    return new StandbyAction(
        standby,
        "Roll forward",
        "The standby goes on to revision "
            + Formats.number(moment.revision())
            + ", and pauses there. It cannot go back.",
        standby.command("roll-forward").option("--to", moment.revision()),
        control ->
            control.rollForward(
                OptionalLong.of(moment.revision()), Optional.empty(), Optional.empty()));
  }

  @Override
  public String title() {
    return verb + " the standby";
  }

  @Override
  public String subject() {
    return standby.endpoint().toString();
  }

  @Override
  public List<Condition> conditions() {
    return List.of(
        new Condition(
            standby.health().flatMap(ReplicaHealth::standby).isPresent(),
            "It is a standby, and responds",
            "choose a replica that follows the backup"));
  }

  @Override
  public ActionPlan plan() {
    return ActionPlan.of(effect).withCommand(command);
  }

  @Override
  public String run(JobRunner runner) throws IOException, InterruptedException {
    ReplicaState state =
        standby.run(runner, control -> Operation.atomic(control.target(), () -> call.on(control)));
    return state.paused()
        ? "The standby is paused at revision " + Formats.number(state.revision()) + "."
        : "The standby follows the backup again.";
  }
}
