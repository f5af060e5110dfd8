package io.lodestone.backup.metrics;

import io.lodestone.repository.verdict.BackupVerdict;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The metrics that show the {@link BackupVerdict} of each cluster whose backup this agent writes.
 */
record VerdictMetrics(PrometheusRegistry registry, Map<String, ClusterMetrics> clusters) {

  void register() {
    gauge(
        "restorable_revision",
        "The newest revision that needs no damaged or missing object; 0 if there is none.",
        verdict ->
            Optional.of(verdict.restorable().map(point -> (double) point.revision()).orElse(0.0)));
    timestamp(
        "restorable",
        "Up to when the backup can be restored.",
        verdict -> verdict.restorable().map(BackupVerdict.Point::at));
    timestamp(
        "proved",
        "Up to when a drill has proved the backup.",
        verdict -> verdict.proved().flatMap(BackupVerdict.Proof::stateAt));
    timestamp(
        "checked", "When the backup's objects were last seen to exist.", BackupVerdict::checkedAt);
    GaugeWithCallback.builder()
        .name("lodestone_agent_backup_finding")
        .help("1 if the verdict on the backup has a finding of this kind, else 0.")
        .labelNames("cluster", "kind")
        .callback(
            callback ->
                each(
                    (name, verdict) -> {
                      for (BackupVerdict.Kind kind : BackupVerdict.Kind.values()) {
                        if (kind.isAudited()) {
                          callback.call(verdict.has(kind) ? 1 : 0, name, kind.label());
                        }
                      }
                    }))
        .register(registry);
  }

  private void timestamp(
      String name, String help, Function<BackupVerdict, Optional<Instant>> time) {
    gauge(
        name + "_timestamp_seconds",
        help,
        verdict -> time.apply(verdict).map(at -> at.toEpochMilli() / 1000.0));
  }

  private void gauge(String name, String help, Function<BackupVerdict, Optional<Double>> value) {
    GaugeWithCallback.builder()
        .name("lodestone_agent_" + name)
        .help(help)
        .labelNames("cluster")
        .callback(
            callback ->
                each(
                    (cluster, verdict) ->
                        value.apply(verdict).ifPresent(number -> callback.call(number, cluster))))
        .register(registry);
  }

  private void each(BiConsumer<String, BackupVerdict> action) {
    clusters.forEach(
        (name, cluster) -> cluster.verdict().ifPresent(verdict -> action.accept(name, verdict)));
  }
}
