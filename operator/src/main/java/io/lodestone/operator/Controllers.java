package io.lodestone.operator;

import com.google.common.collect.Sets;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.RequestConfigBuilder;
import io.javaoperatorsdk.operator.Operator;
import io.javaoperatorsdk.operator.OperatorException;
import io.javaoperatorsdk.operator.api.reconciler.Constants;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.lodestone.api.FailureText;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the controllers for the namespaces that the operator may read. A namespace that becomes
 * readable later gets controllers of its own, so that those which run are never paused. Confined to
 * one thread.
 */
final class Controllers implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Controllers.class);
  private static final int RECONCILIATIONS_AT_A_TIME = 8;

  /** With the client's pauses, which double from 0.1 to 3.2 s, these take about a minute. */
  private static final int WATCH_RETRIES = 22;

  private final KubernetesClient client;

  /**
   * Repeats requests that fail with 429 or 5xx, or get no answer. An API server answers 429 until
   * it has filled its cache for a new definition, and the framework cannot be started a second
   * time.
   */
  private final KubernetesClient patientClient;

  private final Set<String> namespaces;
  private final Supplier<List<Reconciler<?>>> reconcilers;
  private final Consumer<Throwable> watchFailed;
  private final NamespaceAccess access;
  private final List<Operator> running = new ArrayList<>();
  private final Set<String> served = new HashSet<>();

  /**
   * @param namespaces empty for all
   * @param reconcilers makes a new reconciler for each kind
   * @param watchFailed is called, on any thread, if a watch has ended for good
   */
  Controllers(
      KubernetesClient client,
      Set<String> namespaces,
      Supplier<List<Reconciler<?>>> reconcilers,
      Consumer<Throwable> watchFailed) {
    this.client = client;
    this.patientClient =
        client
            .newClient(
                new RequestConfigBuilder(client.getConfiguration().getRequestConfig())
                    .withRequestRetryBackoffLimit(WATCH_RETRIES)
                    .build())
            .adapt(KubernetesClient.class);
    this.namespaces = namespaces;
    this.reconcilers = reconcilers;
    this.watchFailed = watchFailed;
    this.access = new NamespaceAccess(namespaces);
  }

  /**
   * Returns once the resources are watched. Fails if a definition is missing, or if the API server
   * is unavailable for a minute.
   */
  void start() {
    serve(
        namespaces.isEmpty()
            ? Set.of(Constants.WATCH_ALL_NAMESPACES)
            : access.permitted(patientClient));
  }

  /** Begins to serve the namespaces that have become readable since the last call. */
  void refresh() {
    try {
      Set<String> added = Set.copyOf(Sets.difference(access.permitted(client), served));
      serve(added);
      added.forEach(
          namespace ->
              LOG.atInfo().addKeyValue("namespace", namespace).log("managing a namespace again"));
    } catch (KubernetesClientException | OperatorException e) {
      LOG.atWarn()
          .addKeyValue("reason", FailureText.reason(e))
          .log("cannot check the namespaces; running work continues");
    }
  }

  private void serve(Set<String> more) {
    if (more.isEmpty()) {
      return;
    }
    CompletableFuture<Throwable> failure = new CompletableFuture<>();
    Operator operator =
        new Operator(
            settings ->
                settings
                    .withKubernetesClient(patientClient)
                    .withCloseClientOnStop(false)
                    .withConcurrentReconciliationThreads(RECONCILIATIONS_AT_A_TIME)
                    .withInformerStoppedHandler(
                        (informer, cause) ->
                            Optional.ofNullable(cause).ifPresent(failure::complete)));
    reconcilers.get().forEach(reconciler -> register(operator, reconciler, more));
    try {
      operator.start();
    } catch (OperatorException e) {
      operator.stop();
      throw e;
    }
    running.add(operator);
    served.addAll(more);
    var unused = failure.thenAccept(watchFailed);
  }

  private static <R extends HasMetadata> void register(
      Operator operator, Reconciler<R> reconciler, Set<String> namespaces) {
    // Deletions arrive without finalizers, so resources can be deleted after the operator is.
    operator.register(
        reconciler,
        settings -> settings.withTriggerReconcilerOnAllEvents(true).settingNamespaces(namespaces));
  }

  @Override
  public void close() {
    running.forEach(Operator::stop);
    running.clear();
  }
}
