package io.lodestone.operator;

import com.google.common.base.Throwables;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.javaoperatorsdk.operator.OperatorException;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.lodestone.api.LodestoneException;
import io.lodestone.backup.daemon.BackupSupervisor;
import io.lodestone.backup.metrics.AgentMetrics;
import io.lodestone.backup.metrics.StatusPages;
import io.lodestone.concurrent.Threads;
import io.lodestone.metrics.MetricsServer;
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
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wires an operator and runs it. Confined to one thread, except for {@link #stop}. */
public final class LodestoneOperator {
  private static final Logger LOG = LoggerFactory.getLogger(LodestoneOperator.class);
  private static final int NAMESPACE_CHECK_SECONDS = 10;

  /** The pause before a watch connects again doubles up to 32 times this. */
  private static final int RECONNECT_MILLIS = 100;

  private final OperatorOptions options;
  private final CountDownLatch ended = new CountDownLatch(1);
  private volatile Optional<Throwable> watchFailure = Optional.empty();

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
          "not running in a pod, and there is no kubeconfig",
          "install the chart, or set KUBECONFIG");
    }
    config.setRequestRetryBackoffLimit(1); // callers try again by themselves
    config.setWatchReconnectInterval(RECONNECT_MILLIS);
    return ResourceJson.client(config);
  }

  /**
   * Serves until {@link #stop}. Fails if the resources cannot be watched. A namespace of the
   * options that is forbidden is left out until it is permitted.
   */
  public void run() throws IOException, InterruptedException {
    PodTemplates pods = PodTemplates.read(options.podTemplate());
    String identity = ThisHost.name();
    AgentMetrics metrics = new AgentMetrics(Clock.systemUTC());
    // Bounded by the resources: each has at most one call of each kind under way.
    ExecutorService background =
        Executors.newCachedThreadPool(Threads.numberedDaemons("operator-call"));
    try (KubernetesClient client = connect();
        ScratchDirectory secrets = ScratchDirectory.create(options.secretsDirectory(), "secrets");
        BackupSupervisor backups =
            BackupSupervisor.start(identity, options.spoolDirectory(), metrics)) {
      OperatorContext context =
          new OperatorContext(
              client, identity, pods, secrets.path(), background, options.workloadIdentity());
      serve(
          new Controllers(
              client, options.namespaces(), () -> reconcilers(context, backups), this::fail),
          metrics);
    } finally {
      background.shutdownNow();
    }
  }

  /** Makes {@link #run} store what its backups have captured, and return. From any thread. */
  public void stop() {
    ended.countDown();
  }

  private static List<Reconciler<?>> reconcilers(
      OperatorContext context, BackupSupervisor backups) {
    return List.of(
        new ClusterReconciler(context),
        new BackupReconciler(context, backups),
        new RestoreReconciler(context),
        new ReplicaReconciler(context),
        new MigrationReconciler(context));
  }

  private void serve(Controllers controllers, AgentMetrics metrics) throws InterruptedException {
    Optional<MetricsServer> port = Optional.empty();
    try (controllers) {
      controllers.start();
      port = options.listen().map(address -> StatusPages.serve(address, metrics));
      LOG.atInfo()
          .addKeyValue("namespaces", options.namespaces().isEmpty() ? "all" : options.namespaces())
          .log("the operator is running");
      while (!ended.await(NAMESPACE_CHECK_SECONDS, TimeUnit.SECONDS)) {
        controllers.refresh();
      }
      if (watchFailure.isPresent()) {
        throw cannotWatch(watchFailure.get());
      }
    } catch (OperatorException | KubernetesClientException e) {
      throw cannotWatch(e);
    } finally {
      port.ifPresent(MetricsServer::close);
    }
  }

  private void fail(Throwable cause) {
    watchFailure = Optional.of(cause);
    ended.countDown();
  }

  private static LodestoneException cannotWatch(Throwable cause) {
    return new LodestoneException(
        "cannot watch the resources: " + Throwables.getRootCause(cause),
        "check the API server, that the chart's CRDs are installed, and that this"
            + " service account can list them",
        cause);
  }
}
