package io.lodestone.migrate.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.api.LeaseId;
import io.lodestone.api.LodestoneException;
import io.lodestone.migrate.LiveSide;
import io.lodestone.migrate.cluster.Cluster;
import io.lodestone.migrate.directory.MigrationRequest;
import io.lodestone.migrate.journal.JournalEntry;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.journal.Position;
import io.lodestone.migrate.remedy.MigrationRemedy;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What the simulation assumes of the code that moves data, which it replaces. The simulated
 * transfer passes these cases, and so do the real methods on stock etcd.
 */
public abstract class TransferContract {
  /** A lease that the source grants with {@link #TTL} after the seed. */
  protected static final LeaseId LEASE = new LeaseId(7);

  protected static final long TTL = 600;

  /** How the data reach the destination, which runs with lease checkpointing. */
  public enum Method {
    BY_LOG,
    LATE_SEED,
    BY_API
  }

  public enum Side {
    SOURCE,
    DESTINATION
  }

  /** Cuts over with a way back, and then stops the process. The source has the key {@code old}. */
  protected abstract void cutOver(Method method, boolean sourcePeerPortOpen) throws Exception;

  protected abstract void put(Side side, String key);

  protected abstract boolean has(Side side, String key);

  protected abstract void compactDestination();

  /** Makes requests to a cluster. */
  protected abstract <T> T ask(Side side, Function<Cluster, T> requests) throws Exception;

  protected abstract void rollBack(MigrationRequest request) throws Exception;

  protected abstract LiveSide findLiveSide() throws Exception;

  protected abstract List<JournalEntry> journal() throws IOException;

  @AfterEach
  protected abstract void close() throws IOException;

  @ParameterizedTest
  @EnumSource(Method.class)
  void holdsLeasesUnlessApiHasGrantedThem(Method method) throws Exception {
    cutOver(method, true);

    boolean held =
        ask(Side.DESTINATION, cluster -> cluster.describe(Set.of(LEASE))).get(LEASE).isHeld();

    assertThat(held)
        .isEqualTo(method != Method.BY_API)
        .isEqualTo(Position.of(journal()).leasesHeld());
    assertThat(has(Side.DESTINATION, "old")).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void replaysBehindAlarmIfPeerPortIsOpen(boolean open) throws Exception {
    cutOver(Method.BY_LOG, open);
    put(Side.DESTINATION, "new");

    rollBack(MigrationRequest.ROLLBACK);

    assertThat(has(Side.SOURCE, "new")).isTrue();
    assertThat(ask(Side.SOURCE, Cluster::revision))
        .isEqualTo(ask(Side.DESTINATION, Cluster::revision));
    assertThat(ask(Side.SOURCE, Cluster::alarms)).isEmpty();
    List<Event> events = journal().stream().map(JournalEntry::event).toList();
    assertThat(events.indexOf(Event.ENDED) < events.indexOf(Event.UNFENCED)).isEqualTo(open);
    assertThat(Position.of(journal()).leasesHeld()).isEqualTo(open);
    assertThat(ask(Side.SOURCE, cluster -> cluster.describe(Set.of(LEASE))).get(LEASE).isHeld())
        .isFalse();
    assertThat(findLiveSide().finding()).isEqualTo(LiveSide.Finding.ROLLED_BACK);
  }

  @Test
  void mergesIfDestinationHasCompactedItsHistory() throws Exception {
    cutOver(Method.BY_LOG, true);
    List.of("a", "b", "c").forEach(key -> put(Side.DESTINATION, key));
    compactDestination();
    assertThat(findLiveSide().finding()).isEqualTo(LiveSide.Finding.CUT_OVER);

    assertOnlyMergeSucceeds();

    assertThat(has(Side.SOURCE, "a")).isTrue();
  }

  @Test
  void mergesIfSourceHasWritesOfItsOwn() throws Exception {
    cutOver(Method.BY_LOG, true);
    put(Side.DESTINATION, "new");
    ask(
        Side.SOURCE,
        cluster -> {
          cluster.unfence();
          return true;
        });
    put(Side.SOURCE, "stray");
    ask(Side.SOURCE, Cluster::fence);
    assertThat(findLiveSide().finding()).isEqualTo(LiveSide.Finding.UNKNOWN);

    assertOnlyMergeSucceeds();

    assertThat(has(Side.SOURCE, "new")).isTrue();
    assertThat(has(Side.SOURCE, "stray")).isTrue();
  }

  private void assertOnlyMergeSucceeds() throws Exception {
    assertThatThrownBy(() -> rollBack(MigrationRequest.ROLLBACK))
        .isInstanceOfSatisfying(
            LodestoneException.class,
            e -> assertThat(e.remedies()).contains(MigrationRemedy.MERGE));
    assertThat(ask(Side.DESTINATION, Cluster::alarms)).isEmpty();

    rollBack(MigrationRequest.MERGE);

    assertThat(ask(Side.SOURCE, Cluster::revision))
        .isGreaterThan(ask(Side.DESTINATION, Cluster::revision));
  }
}
