package io.lodestone.restore.member;

import io.lodestone.api.ClusterId;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.TruncatedDataException;
import io.lodestone.etcdfile.db.EtcdDatabase;
import io.lodestone.etcdfile.db.ItemReader;
import io.lodestone.etcdfile.replay.UnstartedMembers;
import io.lodestone.etcdfile.wal.MemberLog;
import io.lodestone.repository.notes.MemberList;
import io.lodestone.restore.RecordedMembers;
import io.lodestone.restore.Restore;
import io.lodestone.restore.RestoreResult;
import io.lodestone.restore.RestoreSource;
import io.lodestone.restore.RestoreTarget;
import io.lodestone.restore.StoppedMember;
import io.lodestone.restore.remedy.RecoveryRemedy;
import io.lodestone.restore.root.RootFiles;
import io.lodestone.restore.swap.DataPlace;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.AuthState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads the data of a member that has outlived its cluster. It need not be stopped for that:
 * without a quorum, it applies nothing. Immutable.
 */
record SurvivingMember(DataPlace place) {
  /** Empty if the member has no log. */
  Optional<MemberData> inspect() throws IOException {
    List<MemberLog> runs =
        Files.isDirectory(place.wal()) ? MemberLog.readIntactRuns(place.wal()) : List.of();
    return runs.stream()
        .reduce((earlier, later) -> later)
        .map(
            log ->
                new MemberData(
                    new ClusterId(log.clusterId()),
                    new MemberData.LogEnd(log.lastTerm(), log.lastIndex()),
                    storedRevision()));
  }

  /** Takes the log to its last entry, since acknowledged writes may be among those. */
  MemberExport export(Path file, Path scratch) throws IOException, InterruptedException {
    RootFiles.deleteIfExists(file);
    StoppedMember member =
        RestoreSource.memberDirectory(place.data())
            .withWalDirectory(place.wal())
            .includingUncommitted()
            .spillingTo(scratch);
    try {
      RestoreResult result = Restore.from(member).into(RestoreTarget.snapshotFile(file)).run();
      return new MemberExport(result.revision(), result.transfer().completeAt(), membersIn(file));
    } catch (CorruptDataException | TruncatedDataException e) {
      throw new CorruptDataException(
              String.valueOf(e.getMessage()), "recover from a backup, if you have one", e)
          .remediedBy(RecoveryRemedy.SALVAGE);
    }
  }

  /** The rows of a database do not tell why a member has no name, but the log does. */
  private RecordedMembers membersIn(Path export) throws IOException, InterruptedException {
    RecordedMembers rows = Restore.from(RestoreSource.snapshotFile(export)).recordedMembers();
    return rows.reliable()
        ? rows
        : rows.withUnstarted(UnstartedMembers.in(MemberLog.read(place.wal())));
  }

  /** Returns the revision in its database; 0 if that cannot be read. */
  long storedRevision() {
    try (EtcdDatabase database = EtcdDatabase.open(place.database())) {
      return database.revision();
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      return 0; // Lost or damaged data are the usual reason for a recovery.
    }
  }

  /** Returns the members that its database lists; none if that cannot be read. */
  List<MemberList.Entry> storedMembers() {
    return stored(StreamItem.MemberState.class).stream()
        .map(row -> MemberList.Entry.of(row.member()))
        .toList();
  }

  Optional<AuthState> storedAuth() {
    return stored(AuthState.class).stream().findAny();
  }

  private <T> List<T> stored(Class<T> kind) {
    try (EtcdDatabase database = EtcdDatabase.open(place.database())) {
      List<T> found = new ArrayList<>();
      ItemReader<StreamItem.SideState> items = database.nonKeyStateExceptLeases();
      for (var item = items.next(); item.isPresent(); item = items.next()) {
        item.filter(kind::isInstance).map(kind::cast).ifPresent(found::add);
      }
      return found;
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      return List.of(); // Lost or damaged data are the usual reason for a rejoin.
    }
  }
}
