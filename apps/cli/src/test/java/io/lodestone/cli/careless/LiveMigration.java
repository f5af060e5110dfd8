package io.lodestone.cli.careless;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.grpc.StatusRuntimeException;
import io.lodestone.sandbox.ChildProcess;
import java.nio.file.Path;

/** One {@code migrate run} into a running cluster, up to its abort or its finish. */
final class LiveMigration {
  private final Site site;
  private final Machine machine;
  private final Cluster source;
  private final Server destination;
  private final Path settings;

  private LiveMigration(Site site, Cluster source, Server destination) {
    this.site = site;
    this.machine = site.anyMachine();
    this.source = source;
    this.destination = destination;
    this.settings = site.newPath("migration.yaml");
  }

  static void perform(Site site) throws Exception {
    Cluster source = site.anyOf(site.clusters());
    Server destination = MigrationSteps.drawDestination(site, source);
    LiveMigration migration = new LiveMigration(site, source, destination);
    if (migration.init()) {
      migration.run();
    }
    destination.assertGuarded();
    site.stopUnlessCluster(destination);
  }

  private boolean init() throws Exception {
    String line =
        "migrate init "
            + source.server().options("--")
            + " "
            + destination.options("--to-")
            + " --dir "
            + site.newPath("migration")
            + " --output-file "
            + settings;
    return site.shell().type(machine, line).succeeded();
  }

  private void run() throws Exception {
    ChildProcess run = startRun();
    source.work(site.random(), 3);
    if (run.isAlive() && site.oneIn(3)) {
      site.shell().note("    killed");
      run.kill();
      source.work(site.random(), 3);
      run = startRun();
    }
    destination.assertGuarded();
    if (run.isAlive() && !site.oneIn(3) && type("cutover").succeeded()) {
      finish();
    } else if (type("abort").succeeded() || !run.isAlive()) {
      source.work(site.random(), 1);
    }
    run.close();
  }

  /** Returns once the run has caught up or given up. */
  private ChildProcess startRun() throws Exception {
    ChildProcess run = site.shell().start(machine, "migrate run --config " + settings);
    await().atMost(Shell.PATIENCE).until(() -> !run.isAlive() || run.output().contains("STEADY"));
    site.shell().count("migrate run", run.isAlive());
    if (!run.isAlive()) {
      assertThat(run.waitFor(1)).as("the exit code of a run without a cutover").isNotZero();
    }
    return run;
  }

  private void finish() throws Exception {
    Client.Contents moved = destination.client().read(0);
    assertThat(moved.keys()).as("the destination after the cutover").isEqualTo(source.keys());
    assertThat(moved.revision()).isEqualTo(source.revision());
    destination.assertGuarded();
    assertThatThrownBy(() -> source.server().client().put("/late", "write"))
        .as("a write at the source after the cutover")
        .isInstanceOf(StatusRuntimeException.class);
    source.server().client().close();
    type("finish");
    source.moveTo(destination);
  }

  @CanIgnoreReturnValue
  private Result type(String command) throws Exception {
    site.drawKill(3);
    return site.shell().type(machine, "migrate " + command + " --config " + settings);
  }
}
