package io.lodestone.cli.careless;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lodestone.sandbox.EtcdMember;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** One member of stock etcd that is a cluster of its own, and can move to another client port. */
final class Server implements AutoCloseable {
  private final Path dataDir;
  private final int peerPort = FreePorts.take();
  private final Guard guard;
  private int port = FreePorts.take();
  private Optional<EtcdMember> member = Optional.empty();
  private Optional<Client> client = Optional.empty();

  /** Starts nothing. */
  Server(Path dataDir, Guard guard) {
    this.dataDir = dataDir;
    this.guard = guard;
  }

  void start() throws IOException {
    startAt(port);
  }

  void startAt(int clientPort) throws IOException {
    port = clientPort;
    List<String> flags = new ArrayList<>(guard.etcdFlags());
    flags.add("--initial-cluster=m1=" + peerUrl());
    flags.add("--initial-advertise-peer-urls=" + peerUrl());
    flags.addAll(List.of("--heartbeat-interval=30", "--election-timeout=150"));
    EtcdMember started =
        new EtcdMember(EtcdRelease.of("3.5"), "m1", port, peerPort, dataDir, flags);
    member = Optional.of(started);
    started.start();
    client = Optional.of(Client.admittedBy(guard, port));
    await().atMost(Shell.PATIENCE).until(() -> !started.isAlive() || client().isServed());
    assertThat(started.isAlive()).as("etcd runs on %s:%n%s", dataDir, started.log()).isTrue();
  }

  Client client() {
    return client.orElseThrow();
  }

  Guard guard() {
    return guard;
  }

  Path dataDir() {
    return dataDir;
  }

  int port() {
    return port;
  }

  String url() {
    return guard.url(port);
  }

  String peerUrl() {
    return "http://127.0.0.1:" + peerPort;
  }

  /** The endpoint and the login as options; {@code dashes} is {@code --} or {@code --to-}. */
  String options(String dashes) {
    return (dashes + "endpoints " + url() + " " + guard.options(dashes)).strip();
  }

  void assertGuarded() throws IOException {
    Client.assertStrangerReadsNothing("the etcd in " + dataDir.getFileName(), guard, port);
  }

  @Override
  public void close() {
    client.ifPresent(Client::close);
    member.ifPresent(EtcdMember::close);
  }
}
