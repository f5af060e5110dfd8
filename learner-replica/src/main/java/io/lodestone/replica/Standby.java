package io.lodestone.replica;

import io.lodestone.concurrent.RunningJob;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.storage.Repository;
import io.lodestone.server.StartupPorts;
import java.io.IOException;
import java.time.Clock;
import org.jspecify.annotations.NullMarked;

/**
 * Serves a copy of a cluster from its backup repository alone. It needs no connection to the
 * cluster, and only read access to the repository:
 *
 * <pre>{@code
 * Standby.builder("s3://backups/prod")
 *     .dataDir(Path.of("/var/lib/standby"))
 *     .delay(Duration.ofHours(1))
 *     .build()
 *     .run();
 * }</pre>
 *
 * <p>{@link io.lodestone.client.ReplicaControl} pauses it, rolls it forward and promotes it.
 * Confined to the thread that calls {@link #run}, except for {@link #stop}.
 */
@NullMarked
public final class Standby {
  /** Opens the repository, which the standby closes. It is called again after a failure. */
  @FunctionalInterface
  public interface RepositoryOpener {
    Repository open() throws IOException;
  }

  private final StandbyOptions options;
  private final ReplicaListener listener;
  private final ReplicaRun run;

  Standby(StandbyOptions options, ReplicaListener listener) {
    this.options = options;
    this.listener = listener;
    this.run = new ReplicaRun(options.serving(), listener);
  }

  /** Begins to describe a standby of a repository that is not encrypted. */
  public static StandbyBuilder builder(String address) {
    return builder(() -> Repository.open(ObjectStores.open(address)));
  }

  /** Begins to describe a standby. */
  public static StandbyBuilder builder(RepositoryOpener repository) {
    return new StandbyBuilder(repository);
  }

  /**
   * Loads the copy, or continues an existing one, and serves it until {@link #stop}. A data
   * directory that was promoted runs as a store. Fails if the first copy cannot be loaded; later
   * failures of the repository are retried.
   */
  public void run() throws IOException, InterruptedException {
    run.run(this::follow);
  }

  /** Calls {@link #run} on a new thread. Closing the job stops the standby, and waits for that. */
  public RunningJob start() {
    return RunningJob.start("standby", this::run, this::stop);
  }

  /** Makes {@link #run} end soon, from any thread. */
  public void stop() {
    run.stop();
  }

  private void follow(ReplicaDirectory directory, StartupPorts startup)
      throws IOException, InterruptedException {
    directory.requireStandby();
    RepositoryUpstream upstream = new RepositoryUpstream(options, Clock.systemUTC());
    try (LazyRepository repository = new LazyRepository(options.repository());
        ServedEngine served =
            new ServedEngine(setup(directory, repository, upstream), upstream, startup, listener)) {
      StandbyCopy copy = new StandbyCopy(options, directory, served, upstream);
      StandbyFollower follower =
          new StandbyFollower(options, repository, copy, upstream, served, Clock.systemUTC());
      served.control(follower);
      follower.resume();
      run.follow(follower, served, () -> {});
    }
  }

  private ServedEngine.Setup setup(
      ReplicaDirectory directory, LazyRepository repository, RepositoryUpstream upstream) {
    return new ServedEngine.Setup(
        options.serving(),
        directory::knownIdentity,
        false,
        CopyGuard.ofStandby(options.serving(), options.consent()),
        (engine, record) -> {
          StandbyDrill drill =
              new StandbyDrill(engine, repository, upstream, record, directory.spool());
          if (options.at().isEmpty()) {
            drill.start(options.verifyInterval());
          }
          return drill::close;
        });
  }
}
