package io.lodestone.metrics;

import io.lodestone.api.BuildInfo;
import io.prometheus.metrics.core.metrics.Info;
import io.prometheus.metrics.model.registry.PrometheusRegistry;

/** The metric {@code lodestone_build_info}, which every process with metrics has. */
public final class BuildMetric {
  private BuildMetric() {}

  public static void register(PrometheusRegistry registry) {
    BuildInfo build = BuildInfo.current();
    Info.builder()
        .name("lodestone_build_info")
        .help("The version and the commit of this program.")
        .labelNames("version", "commit")
        .register(registry)
        .setLabelValues(build.version(), build.commit());
  }
}
