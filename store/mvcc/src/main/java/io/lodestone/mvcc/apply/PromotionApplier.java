package io.lodestone.mvcc.apply;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.lodestone.api.LeaseId;
import io.lodestone.api.etcdserverpb.AlarmMember;
import io.lodestone.api.etcdserverpb.AlarmRequest;
import io.lodestone.api.etcdserverpb.AlarmRequest.AlarmAction;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.leasepb.Lease;
import io.lodestone.mvcc.keyspace.AppliedState;
import io.lodestone.mvcc.keyspace.LeaseKeys;
import io.lodestone.mvcc.keyspace.RowKeys;
import io.lodestone.mvcc.members.MemberChange;
import io.lodestone.mvcc.rocks.ColumnFamily;
import io.lodestone.mvcc.rocks.Rows;
import io.lodestone.revisions.StreamItem.LeaseState;
import io.lodestone.revisions.leases.LeaseEndings;
import io.lodestone.revisions.leases.LeaseRules;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.slf4j.LoggerFactory;

/**
 * Turns the copy of another cluster into the state of a new one, as one log entry of term 1. A copy
 * has term 0, so the term tells whether this was done.
 */
@NullMarked
public final class PromotionApplier {
  private static final long FIRST_TERM = 1;

  private final ApplyBatch batch;
  private final NonKeyState state;

  public PromotionApplier(ApplyBatch batch, NonKeyState state) {
    this.batch = batch;
    this.state = state;
  }

  /**
   * Drops the alarms and members of the source, and gives each lease its granted TTL. Creates the
   * leases that keys need and that the copy had not yet heard of.
   *
   * @param revision where the store continues. If that is above the copy's revision, the history
   *     below it is compacted
   */
  public void apply(long revision) {
    createMissingLeases();
    finish(revision);
  }

  /**
   * Like {@link #apply(long)} for a copy of an earlier point, and carries out its lease endings.
   *
   * @param revision where the store continues, if that is above the revision of their keys
   */
  public void apply(long revision, LeaseEndings endings) {
    createMissingLeases();
    for (LeaseState standIn : endings.standIns()) {
      restart(
          Lease.newBuilder()
              .setID(standIn.id().value())
              .setTTL(standIn.grantedTtlSeconds())
              .build());
    }
    try {
      new KeyChanges(batch, state.leases()).putAll(endings.keys());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    endings.ended().forEach(lease -> remove(lease.value()));
    finish(revision);
  }

  /**
   * Like {@link #apply(long)}, but deletes all leases, and their keys in one further revision.
   *
   * @param revision where the store continues, if that is above the revision of the deletions
   */
  public void applyWithoutLeases(long revision) {
    Rows rows = batch.settled();
    List<Long> leases =
        Stream.concat(
                state.leases().all().stream().map(Lease::getID),
                LeaseKeys.missingLeases(rows).stream().map(LeaseId::value))
            .sorted()
            .toList();
    new KeyChanges(batch, state.leases())
        .deleteAll(Iterables.concat(Lists.transform(leases, id -> LeaseKeys.attached(rows, id))));
    leases.forEach(this::remove);
    finish(revision);
  }

  private void remove(long lease) {
    batch.delete(ColumnFamily.LEASE, LeaseKeys.id(lease));
    state.leases().remove(lease);
  }

  private void finish(long revision) {
    state.alarms().raised().forEach(this::disarm);
    for (Member member : state.members().all()) {
      state.members().apply(new MemberChange.Removed(member.getID()), batch::put);
    }
    state.leases().all().stream()
        .filter(lease -> lease.getRemainingTTL() > 0)
        .forEach(this::restart);
    if (revision > batch.revision()) {
      skipTo(revision);
    }
    AppliedState applied = batch.appliedState();
    batch.advanceTo(applied.applied(applied.appliedIndex() + 1, FIRST_TERM));
  }

  private void createMissingLeases() {
    long ttlSeconds = LeaseRules.DEFAULT.missingTtl().toSeconds();
    List<LeaseId> missing = LeaseKeys.missingLeases(batch.settled());
    missing.forEach(id -> restart(Lease.newBuilder().setID(id.value()).setTTL(ttlSeconds).build()));
    if (!missing.isEmpty()) {
      LoggerFactory.getLogger(PromotionApplier.class)
          .atWarn()
          .addKeyValue("leases", missing.size())
          .addKeyValue("ttl-seconds", ttlSeconds)
          .log("created leases for keys whose lease the copy had not received");
    }
  }

  private void disarm(AlarmMember alarm) {
    AlarmRequest request =
        AlarmRequest.newBuilder()
            .setAction(AlarmAction.DEACTIVATE)
            .setMemberID(alarm.getMemberID())
            .setAlarm(alarm.getAlarm())
            .build();
    var unused = state.alarms().apply(request, batch);
  }

  private void restart(Lease lease) {
    Lease full = lease.toBuilder().clearRemainingTTL().build();
    state.leases().put(full);
    batch.put(ColumnFamily.LEASE, LeaseKeys.id(full.getID()), full.toByteString());
  }

  /** Writes a row without a key, as {@code etcdutl snapshot restore --bump-revision} does. */
  private void skipTo(long revision) {
    batch.putRow(RowKeys.of(revision, 0, false), ByteString.EMPTY);
    batch.advanceTo(batch.appliedState().atRevision(revision));
    batch.compacted(revision);
  }
}
