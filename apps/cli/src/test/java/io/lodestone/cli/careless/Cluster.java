package io.lodestone.cli.careless;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.google.common.collect.Sets;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/** A running cluster, and the model of what it must hold at each revision. */
final class Cluster implements AutoCloseable {
  /** Every value begins with this. */
  static final String CANARY = "canary-";

  private final String name;
  private final NavigableMap<Long, Map<String, String>> history =
      new TreeMap<>(Map.of(1L, Map.of()));
  private final Set<Long> ids = new HashSet<>();
  private Server server;
  private long historyFrom = 1;

  /** Takes over a running, empty server. */
  Cluster(String name, Server server) {
    this.name = name;
    this.server = server;
    ids.add(server.client().read(0).clusterId());
  }

  Server server() {
    return server;
  }

  /** Goes on with a migrated or restored server, at the same address. */
  void moveTo(Server destination) throws IOException {
    server.close();
    destination.close();
    destination.startAt(server.port());
    server = destination;
    Client.Contents found = server.client().read(0);
    assertThat(found.revision())
        .as("the revision of the successor")
        .isGreaterThanOrEqualTo(revision());
    ids.add(found.clusterId());
    historyFrom = found.revision();
    history.putIfAbsent(found.revision(), found.keys());
  }

  /** Whether a lineage is a backup of this cluster; its name begins with the cluster's id. */
  boolean owns(String lineage) {
    return ids.contains(Long.parseUnsignedLong(lineage.substring(0, lineage.indexOf('-')), 16));
  }

  long revision() {
    return history.lastKey();
  }

  Map<String, String> keys() {
    return history.lastEntry().getValue();
  }

  Optional<Map<String, String>> keysAt(long revision) {
    return Optional.ofNullable(history.get(revision));
  }

  /** Writes and deletes as an application does. Some keys have the same name in both clusters. */
  void work(Random random, int changes) {
    for (int i = 0; i < changes; i++) {
      String key =
          List.of("/app/", "/app/" + name, "/" + name + "/").get(random.nextInt(3))
              + random.nextInt(4);
      Map<String, String> next = new TreeMap<>(keys());
      if (next.remove(key) != null && random.nextBoolean()) {
        server.client().delete(key);
      } else {
        String value = CANARY + name + "-" + Long.toHexString(random.nextLong());
        server.client().put(key, value);
        next.put(key, value);
      }
      history.put(revision() + 1, next);
    }
  }

  /**
   * Checks a command that was asked to leave {@code wanted} here, and adds its writes to the model.
   * After a refusal nothing may differ, and after unfinished work only what was asked for.
   */
  void assertChangedTo(Map<String, String> wanted, Result result) {
    Client.Contents found = server.client().read(0);
    if (result.succeeded()) {
      assertThat(found.keys()).as("%s after exit code 0", this).isEqualTo(wanted);
    } else if (result.refused()) {
      assertUnchanged();
    }
    for (String key : Sets.union(keys().keySet(), found.keys().keySet())) {
      assertThat(Optional.ofNullable(found.keys().get(key)))
          .as("%s in %s", key, this)
          .isIn(Optional.ofNullable(keys().get(key)), Optional.ofNullable(wanted.get(key)));
    }
    for (long next = revision() + 1; next <= found.revision(); next++) {
      history.put(next, server.client().read(next).keys());
    }
  }

  void allowCompactionUpTo(long revision) {
    historyFrom = Math.max(historyFrom, Math.min(revision + 1, revision()));
  }

  void assertKeepsHistory() {
    assertThatCode(() -> server.client().read(historyFrom))
        .as("a read of %s at revision %d, which nothing was to compact", this, historyFrom)
        .doesNotThrowAnyException();
  }

  void assertUnchanged() {
    Client.Contents found = server.client().read(0);
    assertThat(found.keys())
        .as("the keys of %s, which nothing was to change", this)
        .isEqualTo(keys());
    assertThat(found.revision()).as("the revision of %s", this).isEqualTo(revision());
  }

  @Override
  public String toString() {
    return "cluster " + name;
  }

  @Override
  public void close() {
    server.close();
  }
}
