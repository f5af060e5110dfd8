package io.lodestone.migrate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.api.LeaseId;
import io.lodestone.migrate.leases.LeaseGuard;
import io.lodestone.testkit.simulation.SimulatedProcess;
import io.lodestone.testkit.simulation.Simulation;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The lease guard alone, between a fenced source and a destination. */
final class LeaseGuardTest {
  private static final int TTL = 20;
  private static final LeaseId LEASE = new LeaseId(1);

  private final Simulation simulation = new Simulation(1);
  private final SimulatedProcess process = simulation.newProcess("guard");
  private final SimulatedEtcd source = cluster("source", false, true);
  private SimulatedEtcd destination = cluster("destination", false, true);
  private LeaseGuard guard;
  private boolean clientRenews = true;

  private SimulatedEtcd cluster(String name, boolean checkpointing, boolean peerPortOpen) {
    return new SimulatedEtcd(
        simulation,
        name,
        name.length(),
        new SimulatedEtcd.Settings(1, checkpointing, checkpointing, peerPortOpen));
  }

  @AfterEach
  void close() {
    simulation.close();
  }

  /** Only the first lease has a client, which stays at the source. */
  private void switchWith(int leases) {
    for (int id = 1; id <= leases; id++) {
      source.grant(new LeaseId(id), TTL);
      source.put("key" + id, "", new LeaseId(id));
    }
    destination.seedFrom(source);
    source.fence();
    renewAtSource();
    guard =
        new LeaseGuard(
            new SimulatedCluster(source, process).openLeaseChannel(),
            new SimulatedCluster(destination, process).openLeaseChannel(),
            process);
    guard.start();
    guard.switchClients();
  }

  private void renewAtSource() {
    if (clientRenews) {
      source.renew(LEASE);
      simulation.after(Duration.ofSeconds(TTL / 3), this::renewAtSource);
    }
  }

  private void pass(int seconds) {
    simulation.runFor(Duration.ofSeconds(seconds));
  }

  @Test
  void keepsLeaseOfRemainingClientAfterItsOwnDeath() {
    switchWith(1);
    pass(2);

    process.kill();
    pass(3_600);

    assertThat(destination.keys()).containsKey("key1");
  }

  @Test
  void releasesLeaseOneTtlAfterItsLastRenewal() {
    switchWith(1);
    pass(31);
    assertThat(guard.clients().renewedLeases()).isOne();

    clientRenews = false;
    pass(TTL - 2);
    assertThat(destination.isHeld(LEASE)).isTrue();
    pass(TTL + 10);

    assertThat(guard.clients().haveLeft()).isTrue();
    assertThat(destination.leases()).isEmpty();
  }

  @Test
  void takesItsOwnRenewalsForNoClient() {
    clientRenews = false;
    switchWith(500);

    pass(TTL + 5);

    assertThat(guard.clients().haveLeft()).isTrue();
  }

  @Test
  void waitsOneTtlForSourceThatRefusesConnections() {
    switchWith(1);
    pass(10);

    source.stop();
    pass(TTL - 1);
    assertThat(guard.clients().haveLeft()).isFalse();
    pass(3);

    assertThat(guard.clients().haveLeft()).isTrue();
  }

  @Test
  void holdsLeaseAgainThatRestartHasForgotten() {
    switchWith(1);
    pass(5);

    destination.start();
    assertThat(destination.isHeld(LEASE)).isFalse();
    pass(3);

    assertThat(destination.isHeld(LEASE)).isTrue();
  }

  @Test
  void renewsAndWarnsIfLeaseCannotBeHeld() {
    destination = cluster("destination", true, true);
    switchWith(1);

    pass(5 * TTL);

    assertThat(destination.hasLease(LEASE)).isTrue();
    assertThat(guard.warnings()).singleElement().asString().contains("depend on this process");
  }

  @Test
  void sendsNoRenewalsForHeldLeases() {
    switchWith(500);
    guard.protect(LeaseGuard.Protection.ALL);
    pass(10);
    long before = destination.channelRequests();

    pass(60);

    // One survey a second, and the polls of the one lease whose client was seen.
    assertThat(destination.channelRequests() - before).isLessThan(80);
    assertThat(destination.leases()).hasSize(500);
  }

  @Test
  void leavesSlowClusterAloneButKeepsLeaseOfRemainingClient() {
    destination = cluster("destination", false, false);
    destination.latency(Duration.ofMillis(600));
    switchWith(2_000);

    pass(3 * TTL);

    // Two polls, two batches of renewals, a survey and a checkpoint.
    assertThat(destination.mostChannelRequestsInFlight()).isLessThanOrEqualTo(6);
    assertThat(destination.hasLease(LEASE)).isTrue();
  }
}
