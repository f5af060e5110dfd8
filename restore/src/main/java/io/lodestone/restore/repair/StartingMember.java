package io.lodestone.restore.repair;

import io.lodestone.api.ClusterId;
import io.lodestone.etcdfile.member.BackendQuota;
import io.lodestone.etcdfile.member.DataCondition;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.etcdfile.salvage.SalvageReport;
import io.lodestone.repository.notes.MemberList;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.etcd.BitnamiScripts;
import io.lodestone.restore.member.PointData;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The settings and files of a member that is about to start. A simulation stands in for them. */
public interface StartingMember {
  /**
   * A snapshot of what damaged files still have.
   *
   * @param writtenAt when its sources were last written
   */
  record Salvaged(SalvageReport report, Instant writtenAt, List<MemberList.Entry> members) {}

  Installation installation();

  /** Returns the members in its {@code initial-cluster}. */
  List<MemberSpec> initialCluster();

  /** Whether etcd, started without data, would join that cluster as that member. */
  boolean wouldJoin(ClusterId clusterId, long memberId);

  boolean forcesNewCluster();

  /** Returns the quota in its settings; empty in a simulation. */
  default Optional<BackendQuota> quota() {
    return Optional.empty();
  }

  /** Returns the scripts that run after the repair, and manage members too. */
  default Optional<BitnamiScripts> scripts() {
    return Optional.empty();
  }

  /** Returns root's password, if the member's container has it. */
  default Optional<String> rootPassword() {
    return Optional.empty();
  }

  /** Returns a number that changes with etcd's settings. */
  int settingsHash();

  /** Returns a number that changes whenever etcd gets as far as opening its data. */
  long openedStamp() throws IOException;

  /** See {@link io.lodestone.etcdfile.member.MemberDataCheck#since}. */
  DataCondition check(long lastAppliedIndex) throws IOException;

  /** Fails with a hint unless its volumes have room for new data beside the old ones. */
  void requireRoom() throws IOException;

  /** Merges its files with the backup into a snapshot file. Empty if nothing is readable. */
  Optional<Salvaged> salvage(Optional<PointData> backup, Path file)
      throws IOException, InterruptedException;
}
