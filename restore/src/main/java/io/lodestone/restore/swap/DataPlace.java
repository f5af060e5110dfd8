package io.lodestone.restore.swap;

import io.lodestone.etcdfile.member.BackendQuota;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Where one copy of a member's data is. Immutable.
 *
 * @param separateWal present if the member keeps its log outside of its data directory
 */
public record DataPlace(Path data, Optional<Path> separateWal) {
  /** Returns the place of the data that the member runs on. */
  public static DataPlace inUse(Machine machine, Installation installation) {
    return new DataPlace(
        machine.resolve(installation.dataDirectory()),
        installation.walDirectory().map(machine::resolve));
  }

  public static DataPlace of(List<Path> dataThenWal) {
    return new DataPlace(dataThenWal.get(0), dataThenWal.stream().skip(1).findFirst());
  }

  public Path wal() {
    return separateWal.orElseGet(() -> data.resolve("member/wal"));
  }

  public Path database() {
    return data.resolve("member/snap/db");
  }

  /** Says which quota a member needs, if the database here does not fit its own. */
  public Optional<String> shortage(Optional<BackendQuota> quota, String member) throws IOException {
    if (quota.isEmpty() || Files.notExists(database())) {
      return Optional.empty();
    }
    return quota
        .get()
        .shortage("member " + member, Files.size(database()))
        .map(BackendQuota.Shortage::textWithHint);
  }
}
