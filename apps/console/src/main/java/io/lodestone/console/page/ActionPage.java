package io.lodestone.console.page;

import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.console.action.Action;
import io.lodestone.console.action.ActionPlan;
import io.lodestone.console.action.Condition;
import io.lodestone.console.action.Job;
import io.lodestone.console.action.Submission;
import io.lodestone.console.keys.KeyReader;
import io.lodestone.console.keys.Moment;
import io.lodestone.console.request.Parameters;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What an action will do and cost, before it is started.
 *
 * @param parameters start exactly this action; a moment is pinned to its revision
 */
public record ActionPage(
    String action,
    String title,
    String subject,
    List<Condition> conditions,
    ActionPlan plan,
    Map<String, String> parameters) {
  /** Most actions are over by then, so that their page shows the result at once. */
  private static final Duration WAIT_FOR_END = Duration.ofSeconds(2);

  public static ActionPage load(ConsoleRequest request, String name)
      throws IOException, InterruptedException {
    request.requireOperator();
    Map<String, String> pinned = new LinkedHashMap<>(request.parameters().values());
    Submission.requireSameCluster(request.cluster(), request.parameters());
    pinned.put(
        Submission.CLUSTER_ID, Submission.clusterId(request.cluster(), request.parameters()));
    pinned.remove("accept"); // a link must not accept a harm for its reader
    if (name.equals(
        "restore-key")) { // the plan shows the present value, so that is the one the user has seen
      pinned.computeIfAbsent("revision", missing -> Long.toString(presentRevision(request)));
    }
    Action action =
        request.services().actions().create(name, request.cluster(), new Parameters(pinned));
    if (!choosesPoint(name)) {
      request.moment().ifPresent(moment -> pin(moment, pinned));
    }
    List<Condition> conditions = action.conditions();
    ActionPlan plan = action.plan();
    pinned.putAll(action.chosenParameters());
    pinned.values().removeIf(String::isEmpty);
    return new ActionPage(name, action.title(), action.subject(), conditions, plan, pinned);
  }

  /** These look for the deletion of their own keys or objects. */
  private static boolean choosesPoint(String name) {
    return name.equals("restore-prefix") || name.equals("restore-objects");
  }

  private static void pin(Moment moment, Map<String, String> parameters) {
    parameters.put("at", Long.toString(moment.revision()));
    parameters.put("lineage", moment.lineage().toString());
  }

  private static long presentRevision(ConsoleRequest request) {
    return KeyReader.live(request.cluster(), request.parameters().key("key"), 0)
        .map(KeyValue::getModRevision)
        .orElse(0L);
  }

  public static Job start(ConsoleRequest request, String name)
      throws IOException, InterruptedException {
    request.requireOperator();
    return request
        .services()
        .jobs()
        .start(request.submission(name), () -> action(request, name), WAIT_FOR_END);
  }

  private static Action action(ConsoleRequest request, String name) throws IOException {
    if (choosesPoint(name)
        && Stream.of("deletion", "deletedAt", "undoes")
            .allMatch(other -> request.parameters().text(other).isEmpty())) {
      String unused = request.parameters().required("at"); // only a preview may leave it open
    }
    return request.services().actions().create(name, request.cluster(), request.parameters());
  }

  public boolean allowed() {
    return conditions.stream().allMatch(Condition::met);
  }

  /** Whether the action's purpose is to take data away. */
  public boolean destroys() {
    return action.equals("delete-key") || action.equals("compact") || action.equals("free-space");
  }

  /** The switches that the action has, by parameter. */
  public List<Map.Entry<String, String>> options() {
    Map.Entry<String, String> overwrite =
        Map.entry("overwrite", "Also overwrite those that have changed since");
    return switch (action) {
      case "restore-prefix" ->
          // An undo has no time at which other keys were absent.
          parameters.getOrDefault("at", "").startsWith("before")
              ? List.of(overwrite)
              : List.of(
                  overwrite, Map.entry("deleteExtra", "Also delete keys that were created since"));
      case "restore-objects" -> List.of(overwrite);
      default -> List.of();
    };
  }
}
