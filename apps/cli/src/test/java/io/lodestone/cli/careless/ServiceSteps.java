package io.lodestone.cli.careless;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.testkit.SecuredEtcd;
import java.time.Duration;
import java.util.Optional;

/** The commands that serve a cluster's keys at another port. Each runs until it is checked. */
final class ServiceSteps {
  private static final Duration START_TIME = Duration.ofSeconds(90);

  private ServiceSteps() {}

  static void replica(Site site) throws Exception {
    Machine machine = site.anyMachine();
    Cluster source = site.anyOf(site.clusters());
    Port port = Port.draw(site, source);
    String line = "replica " + source.server().options("--") + " " + port.storeOptions();
    serve(site, machine, line, port)
        .ifPresent(found -> assertThat(found.keys()).isEqualTo(source.keys()));
  }

  static void standby(Site site) throws Exception {
    Machine machine = site.anyMachine();
    Port port = Port.draw(site, site.clusterOf(machine));
    String line =
        "replica --follow --from-repository "
            + machine.backup().address()
            + " --keyset "
            + machine.keyset()
            + " "
            + port.storeOptions();
    Optional<Client.Contents> served = serve(site, machine, line, port);
    if (served.isPresent()) {
      assertThat(site.clustersIn(machine.backup()))
          .as("a cluster that had the standby's keys at its revision: %s", served.get())
          .anyMatch(
              source ->
                  source.keysAt(served.get().revision()).equals(Optional.of(served.get().keys())));
    }
  }

  static void proxy(Site site) throws Exception {
    Cluster source = site.anyOf(site.clusters());
    Port port = Port.draw(site, source);
    String certificate =
        source.server().guard().usesTls() ? " " + source.server().guard().options("--") : "";
    String line =
        "proxy --endpoints " + source.server().url() + certificate + " " + port.proxyOptions();
    serve(site, site.anyMachine(), line, port)
        .ifPresent(found -> assertThat(found.keys()).isEqualTo(source.keys()));
  }

  /** Returns what the service gives to its own clients, or nothing if it refuses to serve. */
  private static Optional<Client.Contents> serve(Site site, Machine machine, String line, Port port)
      throws Exception {
    try (ChildProcess service =
            site.shell().start(machine, line + " --data-dir " + site.newPath("service"));
        Client client = Client.admittedBy(port.guard(), port.number())) {
      long deadline = System.nanoTime() + START_TIME.toNanos();
      boolean served = false;
      while (!served
          && System.nanoTime() < deadline
          && !service.endsWithin(Duration.ofMillis(300))) {
        served = client.isServed();
        Client.assertStrangerReadsNothing(line, port.guard(), port.number());
      }
      site.shell().count(line, served);
      if (!service.isAlive()) {
        assertThat(service.waitFor(1)).as("the exit code of a service that gave up").isNotZero();
      }
      return served ? Optional.of(client.read(0)) : Optional.empty();
    }
  }

  /** Where a service listens. The operator often forgets to give it the cluster's TLS flags. */
  private record Port(int number, Guard guard) {
    static Port draw(Site site, Cluster source) {
      Guard guard = source.server().guard();
      return new Port(FreePorts.take(), guard.usesTls() && site.oneIn(2) ? Guard.NONE : guard);
    }

    String storeOptions() {
      return "--listen-client-urls "
          + guard.url(number)
          + (guard.usesTls() ? " " + String.join(" ", SecuredEtcd.flags()) : "");
    }

    String proxyOptions() {
      String tls = String.join(" ", SecuredEtcd.flags()).replace(" --client-cert-auth", "");
      return "--listen-addr 127.0.0.1:" + number + (guard.usesTls() ? " " + tls : "");
    }
  }
}
