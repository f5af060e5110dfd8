package io.lodestone.ctl.connection;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keeps the connections of a process, so that the commands of a shell share them and their logins.
 * Thread-safe.
 */
public final class CtlConnections implements AutoCloseable {
  private final Map<ConnectionSettings, CtlCluster> open = new ConcurrentHashMap<>();

  /** The cluster of these settings, logged in if they have a user. */
  public CtlCluster to(ConnectionSettings settings) throws InterruptedException {
    CtlCluster cluster = open.computeIfAbsent(settings, CtlCluster::new);
    cluster.requireLogin();
    return cluster;
  }

  @Override
  public void close() {
    open.values().forEach(CtlCluster::close);
  }
}
