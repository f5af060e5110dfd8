package io.lodestone.e2e.kubeadm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import io.lodestone.concurrent.Threads;
import io.lodestone.e2e.lab.LabClient;
import io.lodestone.json.JsonMappers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * A {@link LabClient} that creates five ConfigMaps a second, and follows them with an informer. It
 * repeats a request only after a broken connection, or a second after it was told to wait.
 */
final class KubernetesWriter {
  private static final String LABEL = "writer";

  private final KubernetesClient client;
  private final String name;
  private final SharedIndexInformer<ConfigMap> informer;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(Threads.daemons("writer"));
  private final List<String> written = new ArrayList<>();
  private final List<String> refusals = new ArrayList<>();
  private long longestMillis;
  private Instant longestAt = Instant.now();

  private KubernetesWriter(KubernetesClient client, String name) {
    this.client = client;
    this.name = name;
    this.informer = client.configMaps().withLabel(LABEL, name).inform();
  }

  /** Takes a kubeconfig and a name. Answers {@code start} and {@code stop}. */
  public static void main(String[] arguments) throws Exception {
    Config config = Config.fromKubeconfig(Files.readString(Path.of(arguments[0])));
    config.setNamespace("default");
    config.setRequestRetryBackoffLimit(0);
    try (KubernetesClient client = new KubernetesClientBuilder().withConfig(config).build()) {
      KubernetesWriter writer = new KubernetesWriter(client, arguments[1]);
      LabClient.serve(line -> line.equals("start") ? writer.start() : writer.stop());
    }
  }

  private String start() {
    write();
    longestMillis = 0; // That request has loaded the client's classes.
    Future<?> unused = thread.scheduleAtFixedRate(this::write, 0, 200, TimeUnit.MILLISECONDS);
    return "started";
  }

  private void write() {
    String key = name + "-" + (written.size() + refusals.size());
    Instant begun = Instant.now();
    try {
      create(
          new ConfigMapBuilder()
              .withNewMetadata()
              .withName(key)
              .addToLabels(LABEL, name)
              .endMetadata()
              .build());
      written.add(key);
    } catch (RuntimeException e) {
      refusals.add(begun + " " + e);
    }
    long millis = Duration.between(begun, Instant.now()).toMillis();
    if (millis > longestMillis) {
      longestMillis = millis;
      longestAt = begun;
    }
  }

  private void create(ConfigMap map) {
    for (int attempt = 0; ; attempt++) {
      try {
        client.configMaps().resource(map).create();
        return;
      } catch (KubernetesClientException e) {
        if (e.getCode() == 409 && attempt > 0) {
          return;
        }
        if (attempt == 10 || (e.getCode() > 0 && !asksToWait(e))) {
          throw e;
        }
        Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(asksToWait(e) ? 1000 : 100));
      }
    }
  }

  /** An API server sends both answers with Retry-After, which client-go obeys. */
  private static boolean asksToWait(KubernetesClientException failure) {
    return failure.getCode() == 429
        || (failure.getCode() == 503
            && failure.getStatus() != null
            && "apiserver is shutting down".equals(failure.getStatus().getMessage()));
  }

  private String stop() throws IOException, InterruptedException {
    thread.shutdown();
    assertThat(thread.awaitTermination(2, TimeUnit.MINUTES)).isTrue();
    Map<String, String> stored =
        versions(client.configMaps().withLabel(LABEL, name).list().getItems());
    assertThat(stored.keySet().containsAll(written))
        .as("every acknowledged write is stored")
        .isTrue();
    await("the informer")
        .atMost(Duration.ofMinutes(1))
        .until(() -> versions(informer.getStore().list()).equals(stored));
    return JsonMappers.plain()
        .writeValueAsString(
            Map.of(
                "writes",
                written.size(),
                "refusals",
                refusals,
                "longestMillis",
                longestMillis,
                "longestAt",
                longestAt.toString()));
  }

  private static Map<String, String> versions(List<ConfigMap> maps) {
    return maps.stream()
        .collect(
            Collectors.toMap(
                map -> map.getMetadata().getName(), map -> map.getMetadata().getResourceVersion()));
  }
}
