package io.lodestone.operator;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.ThreadFactoryBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.javaoperatorsdk.operator.Operator;
import io.javaoperatorsdk.operator.OperatorException;
import io.javaoperatorsdk.operator.api.config.ConfigurationServiceOverrider;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.lodestone.api.LodestoneException;
import io.lodestone.backup.daemon.BackupSupervisor;
import io.lodestone.backup.metrics.AgentMetrics;
import io.lodestone.backup.metrics.StatusServer;
import io.lodestone.operator.backup.BackupReconciler;
import io.lodestone.operator.cluster.ClusterReconciler;
import io.lodestone.operator.control.OperatorContext;
import io.lodestone.operator.control.PodTemplates;
import io.lodestone.operator.crd.ResourceJson;
import io.lodestone.operator.migration.MigrationReconciler;
import io.lodestone.operator.replica.ReplicaReconciler;
import io.lodestone.operator.restore.RestoreReconciler;
import io.lodestone.repository.format.ThisHost;
import io.lodestone.revisions.files.ScratchDirectory;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.time.Clock;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wires an operator and runs it. Confined to one thread, except for {@link #stop}. */
public final class LodestoneOperator {
  private static final Logger LOG = LoggerFactory.getLogger(LodestoneOperator.class);
  private static final int RECONCILIATIONS_AT_A_TIME = 8;

  /** The pause before a watch connects again doubles up to 32 times this. */
  private static final int RECONNECT_MILLIS = 100;

  private final OperatorOptions options;
  private final BlockingQueue<Optional<Throwable>> end = new LinkedBlockingQueue<>();

  public LodestoneOperator(OperatorOptions options) {
    this.options = options;
  }

  /**
   * A client for the API server of this pod, or else of {@code $KUBECONFIG}. The caller closes it.
   */
  public static KubernetesClient connect() {
    Config config = Config.autoConfigure(null);
    if (config.getCurrentContext() == null && System.getenv("KUBERNETES_SERVICE_HOST") == null) {
      throw new InvalidConfigException(
          "this is no pod, and there is no kubeconfig", "install the chart, or set KUBECONFIG");
    }
    config.setRequestRetryBackoffLimit(1); // callers try again by themselves
    config.setWatchReconnectInterval(RECONNECT_MILLIS);
    return ResourceJson.client(config);
  }

  /** Serves until {@link #stop}. Fails if the resources cannot be watched. */
  public void run() throws IOException, InterruptedException {
    PodTemplates pods = PodTemplates.read(options.podTemplate());
    String identity = ThisHost.name();
    AgentMetrics metrics = new AgentMetrics(Clock.systemUTC());
    // Bounded by the resources: each has at most one call of each kind under way.
    ExecutorService background =
        Executors.newCachedThreadPool(
            new ThreadFactoryBuilder().setNameFormat("operator-call-%d").setDaemon(true).build());
    try (KubernetesClient client = connect();
        ScratchDirectory secrets = ScratchDirectory.create(options.secretsDirectory(), "secrets");
        BackupSupervisor backups =
            BackupSupervisor.start(identity, options.spoolDirectory(), metrics)) {
      OperatorContext context =
          new OperatorContext(client, identity, pods, secrets.path(), background);
      Operator controllers = new Operator(settings -> configure(settings, client));
      register(controllers, new ClusterReconciler(context));
      register(controllers, new BackupReconciler(context, backups));
      register(controllers, new RestoreReconciler(context));
      register(controllers, new ReplicaReconciler(context));
      register(controllers, new MigrationReconciler(context));
      serve(controllers, metrics);
    } finally {
      background.shutdownNow();
    }
  }

  /** Makes {@link #run} store what its backups have captured, and return. From any thread. */
  public void stop() {
    end.add(Optional.empty());
  }

  private void configure(ConfigurationServiceOverrider settings, KubernetesClient client) {
    settings
        .withKubernetesClient(client)
        .withCloseClientOnStop(false)
        .withConcurrentReconciliationThreads(RECONCILIATIONS_AT_A_TIME)
        .withInformerStoppedHandler(
            (informer, failure) ->
                Optional.ofNullable(failure).ifPresent(cause -> end.add(Optional.of(cause))));
  }

  private <R extends HasMetadata> void register(Operator controllers, Reconciler<R> reconciler) {
    controllers.register(
        reconciler,
        settings -> {
          // Deletions arrive without finalizers, so resources can be deleted after the operator is.
          settings.withTriggerReconcilerOnAllEvents(true);
          if (!options.namespaces().isEmpty()) {
            settings.settingNamespaces(options.namespaces());
          }
        });
  }

  private void serve(Operator controllers, AgentMetrics metrics) throws InterruptedException {
    Optional<StatusServer> port = Optional.empty();
    try {
      controllers.start();
      port = options.listen().map(address -> StatusServer.open(address, metrics));
      LOG.atInfo()
          .addKeyValue("namespaces", options.namespaces().isEmpty() ? "all" : options.namespaces())
          .log("the operator runs");
      Optional<Throwable> failure = end.take();
      if (failure.isPresent()) {
        throw cannotWatch(failure.get());
      }
    } catch (OperatorException e) {
      throw cannotWatch(e);
    } finally {
      port.ifPresent(StatusServer::close);
      controllers.stop();
    }
  }

  private static LodestoneException cannotWatch(Throwable cause) {
    return new LodestoneException(
        "cannot watch the resources: " + Throwables.getRootCause(cause),
        "check the API server, that the chart's definitions are installed, and that this account"
            + " may list them",
        cause);
  }
}
