package io.lodestone.cli.careless;

import static org.awaitility.Awaitility.await;

import io.lodestone.sandbox.ChildProcess;
import java.io.IOException;

/** What happens around the commands. */
final class Mishaps {
  private Mishaps() {}

  static void work(Site site) {
    site.clusters().forEach(cluster -> cluster.work(site.random(), 1 + site.random().nextInt(6)));
  }

  /** Each cluster restarts on the other's port. */
  static void swapAddresses(Site site) throws IOException {
    Server first = site.clusters().get(0).server();
    Server second = site.clusters().get(1).server();
    int firstPort = first.port();
    first.close();
    second.close();
    first.startAt(second.port());
    second.startAt(firstPort);
  }

  /** Starts a machine's agent, or ends the one that runs with SIGTERM or SIGKILL. */
  static void startOrStopAgent(Site site) throws Exception {
    Machine machine = site.anyMachine();
    ChildProcess running = site.agents().remove(machine);
    if (running == null) {
      ChildProcess agent =
          site.shell()
              .start(machine, site.oneIn(3) ? "backup run " + machine.saved() : "backup agent");
      site.agents().put(machine, agent);
      await().atMost(Shell.PATIENCE).until(() -> !agent.isAlive() || !agent.output().isEmpty());
    } else if (site.oneIn(2)) {
      site.shell().note("  the agent of " + machine + " is killed");
      running.kill();
    } else {
      site.shell().note("  the agent of " + machine + " is stopped");
      running.close();
    }
  }
}
