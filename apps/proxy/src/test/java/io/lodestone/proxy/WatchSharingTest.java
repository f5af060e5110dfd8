package io.lodestone.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.api.etcdserverpb.WatchResponse;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.client.MetricsScraper;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class WatchSharingTest extends SharedEtcdTestBase {
  @Test
  void watchesOfOneRangeShareOneWatcher() throws Exception {
    try (TestProxy proxy = new TestProxy(config())) {
      TestClient client = proxy.client();
      List<TestWatch> watches = new ArrayList<>();
      for (int i = 0; i < 100; i++) {
        watches.add(client.watch("shared/", 0));
      }
      long revision = direct.put("shared/a", "1");

      for (TestWatch watch : watches) {
        assertThat(watch.revisionsThrough(revision)).containsExactly(revision);
      }
      proxy.awaitMetric("upstream_watchers", 1);
      assertThat(
              new MetricsScraper(ClientOptions.of(proxy.member()))
                  .sums(
                      Endpoint.parse(proxy.member()), Set.of("etcd_debugging_mvcc_watcher_total")))
          .containsValue(1.0);

      watches.forEach(TestWatch::close);
      proxy.awaitMetric("upstream_watch_streams", 0);
    }
  }

  @Test
  void watchesThatBeginAnywhereUnderWritesGetExactlyTheirEventsAndMerge() throws Exception {
    Random random = new Random(44);
    long first = direct.put("busy/k", "");
    Map<TestWatch, Long> starts = new LinkedHashMap<>();
    try (TestProxy proxy = new TestProxy(config())) {
      try (BackgroundLoop writer = new BackgroundLoop(step -> direct.put("busy/k", "v"))) {
        for (int i = 0; i < 40; i++) {
          writer.awaitSteps(5);
          long now = direct.put("busy/k", "");
          long start =
              List.of(0L, now, now + 1, now + 20, first + random.nextInt((int) (now - first)))
                  .get(i % 5);
          TestWatch watch = proxy.client().watch("busy/", start);
          assertThat(watch.created.getHeader().getRevision()).isGreaterThanOrEqualTo(now);
          starts.put(watch, start == 0 ? watch.created.getHeader().getRevision() + 1 : start);
        }
        writer.awaitSteps(25);
      }
      long last = direct.put("busy/k", "");

      for (Map.Entry<TestWatch, Long> start : starts.entrySet()) {
        assertThat(start.getKey().revisionsThrough(last))
            .isEqualTo(TestWatch.revisions(start.getValue(), last));
      }
      proxy.awaitMetric("upstream_watchers", 1);
    }
  }

  @Test
  void aCompactedRevisionIsRefusedThoughASharedWatchIsOlder() throws Exception {
    try (TestProxy proxy = new TestProxy(config())) {
      TestWatch old = proxy.client().watch("quiet/", 0);
      long gone = direct.put("elsewhere", "1");
      long compacted = direct.put("elsewhere", "2");
      direct.compact(compacted);

      WatchResponse cancel = proxy.client().watch("quiet/", gone).stream.next();

      assertThat(cancel.getCanceled()).isTrue();
      assertThat(cancel.getCompactRevision()).isEqualTo(compacted);
      long next = direct.put("quiet/a", "");
      assertThat(old.revisionsThrough(next)).containsExactly(next);
    }
  }

  @Test
  void progressGoesToTheClientThatAsksThoughAnotherWatchesTheFuture() throws Exception {
    try (TestProxy proxy = new TestProxy(config())) {
      TestWatch asking = proxy.client().watch("progress/", 0);
      TestWatch silent = proxy.client().watch("progress/", 0);
      TestWatch future = proxy.client().watch("future/", Long.MAX_VALUE / 2);
      long revision = direct.put("elsewhere", "");

      WatchResponse progress = asking.requestProgress().next();

      assertThat(progress.getWatchId()).isEqualTo(-1);
      assertThat(progress.getHeader().getRevision()).isEqualTo(revision);
      assertThat(future.requestProgress().poll(Duration.ofMillis(300))).isEmpty();
      assertThat(silent.stream.poll(Duration.ofMillis(50))).isEmpty();
    }
  }

  @Test
  void progressNeverOvertakesTheEventsOfAWatchFromThePast() throws Exception {
    long first = direct.put("past/k", "");
    long last = first;
    for (int i = 0; i < 50; i++) {
      last = direct.put("past/k", "");
    }
    try (TestProxy proxy = new TestProxy(config())) {
      proxy.client().watch("past/", 0);
      TestWatch late = proxy.client().watch("past/", first);
      late.requestProgress();

      assertThat(late.stream.next().getEventsCount()).isEqualTo(51);
      assertThat(late.stream.next().getHeader().getRevision()).isEqualTo(last);
    }
  }

  @Test
  void periodicProgressComesThrough() throws Exception {
    long revision = direct.put("elsewhere", "");
    try (TestProxy proxy = new TestProxy(config())) {
      TestWatch watch =
          new TestWatch(
              proxy.client().channel(),
              TestWatch.of("idle/").setProgressNotify(true).setWatchId(7));

      WatchResponse progress = watch.stream.next();

      assertThat(progress.getWatchId()).isEqualTo(7);
      assertThat(progress.getHeader().getRevision()).isEqualTo(revision);
    }
  }

  @Test
  void aClientThatDoesNotReadSlowsNobodyAndLosesNothing() throws Exception {
    String value = "x".repeat(50_000);
    try (TestProxy proxy = new TestProxy(config())) {
      TestWatch slow = proxy.client().watch("large/", 0);
      TestWatch quick = proxy.client().watch("large/", 0);
      long first = slow.created.getHeader().getRevision() + 1;
      long last = 0;
      for (int i = 0; i < 200; i++) {
        last = direct.put("large/k", value);
        assertThat(quick.revisionsThrough(last)).containsExactly(last);
      }
      assertThat(proxy.metric("prefix_sent_bytes_total{prefix=\"large/\"}"))
          .as("10 MB for the quick one, little for the other")
          .isLessThan(14e6);

      assertThat(slow.revisionsThrough(last)).isEqualTo(TestWatch.revisions(first, last));
      long next = direct.put("large/k", "");
      assertThat(slow.revisionsThrough(next)).containsExactly(next);
      proxy.awaitMetric("upstream_watchers", 1);
    }
  }
}
