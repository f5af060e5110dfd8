package io.lodestone.console.page;

import io.lodestone.console.action.Condition;
import io.lodestone.console.action.CutoverAction;
import io.lodestone.console.action.RollbackAction;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.monitor.MigrationOverview;
import io.lodestone.migrate.journal.Phase;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The migration away from a cluster.
 *
 * @param migration empty if the settings name none
 * @param cutover the conditions of a cutover; the next component has those of a rollback
 */
public record MigrationPage(
    Optional<MigrationOverview> migration, List<Condition> cutover, List<Condition> rollback) {
  /** The phases that every migration passes. */
  private static final Set<Phase> USUAL =
      EnumSet.complementOf(
          EnumSet.of(
              Phase.LATE_SEED,
              Phase.HANDOVER,
              Phase.REVERSE_SYNC,
              Phase.AWAIT_CLIENTS,
              Phase.REMOVE_MEMBERS));

  /**
   * One phase in the page's list.
   *
   * @param state {@code done}, {@code current} or {@code ahead}
   * @param millis how long it took, all attempts together
   */
  public record Step(Phase phase, String state, long millis) {}

  public static MigrationPage load(ConsoleRequest request) {
    Cluster cluster = request.cluster();
    return cluster
        .config()
        .migration()
        .map(
            known ->
                new MigrationPage(
                    Optional.of(
                        MigrationOverview.read(
                            known.options(), cluster.health(), cluster.clock().instant())),
                    new CutoverAction(cluster).conditions(),
                    new RollbackAction(cluster).conditions()))
        .orElse(new MigrationPage(Optional.empty(), List.of(), List.of()));
  }

  public List<Step> steps() {
    MigrationOverview progress = migration.orElseThrow();
    Map<Phase, Long> passed = new EnumMap<>(Phase.class);
    progress.phases().forEach(time -> passed.merge(time.phase(), time.millis(), Long::sum));
    return Stream.of(Phase.values())
        .filter(phase -> USUAL.contains(phase) || passed.containsKey(phase))
        .map(phase -> new Step(phase, state(progress, phase), passed.getOrDefault(phase, 0L)))
        .toList();
  }

  private static String state(MigrationOverview progress, Phase phase) {
    int order = progress.phase().map(phase::compareTo).orElse(1);
    if (order == 0 && progress.outcome().isEmpty()) {
      return "current";
    }
    return order <= 0 ? "done" : "ahead";
  }
}
