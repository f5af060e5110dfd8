package io.lodestone.operator.restore;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.lodestone.operator.crd.ResourceJson;
import io.lodestone.operator.job.JobChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Runs the worker of a restore's Job on a thread, with folders in place of its pod's mounts. */
public final class LocalWorker implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  private final KubernetesClient client;
  private final FutureTask<Boolean> run;

  private LocalWorker(Config account, String namespace, String job, WorkerMounts mounts) {
    client = ResourceJson.client(account);
    RestoreWorker worker = new RestoreWorker(new JobChannel(client, namespace, job));
    run =
        new FutureTask<>(
            () -> {
              worker.run(mounts);
              return true;
            });
  }

  public static LocalWorker start(
      Config account, String namespace, String job, Path secrets, Path volume) {
    LocalWorker worker =
        new LocalWorker(account, namespace, job, new WorkerMounts(secrets, volume));
    new Thread(worker.run, job).start();
    return worker;
  }

  /** Fails unless the worker ends by itself. */
  public void awaitEnd() throws InterruptedException, ExecutionException, TimeoutException {
    run.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  @Override
  public void close() {
    run.cancel(true);
    client.close();
  }
}
