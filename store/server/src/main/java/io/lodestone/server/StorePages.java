package io.lodestone.server;

import io.lodestone.ports.http.HealthPages;
import io.lodestone.ports.http.HttpPage;
import io.lodestone.ports.http.HttpPages;
import io.lodestone.ports.http.HttpReply;
import io.lodestone.ports.http.InfoPages;
import io.lodestone.ports.http.StoreHealth;
import io.lodestone.ports.metrics.MetricList;
import io.lodestone.server.maintenance.ReportedVersion;
import io.lodestone.server.metrics.ServerMetrics;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** The HTTP pages of a store or a replica: health, version and metrics. */
@NullMarked
final class StorePages {
  private StorePages() {}

  static HttpPages of(StoreHealth health, ServerMetrics metrics) {
    Map<String, HttpPage> all = new HashMap<>(new HealthPages(health).pages());
    all.putAll(
        new InfoPages(
                ReportedVersion.SERVER,
                ReportedVersion.CLUSTER,
                () -> HttpReply.ok(MetricList.CONTENT_TYPE, metrics.print()))
            .pages());
    return new HttpPages(all);
  }
}
