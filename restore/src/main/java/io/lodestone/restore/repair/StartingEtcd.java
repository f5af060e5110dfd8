package io.lodestone.restore.repair;

import com.google.common.collect.Iterables;
import io.lodestone.api.ClusterId;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Quantities;
import io.lodestone.api.TruncatedDataException;
import io.lodestone.etcdfile.member.BackendQuota;
import io.lodestone.etcdfile.member.ClusterSpec;
import io.lodestone.etcdfile.member.DataCondition;
import io.lodestone.etcdfile.member.MemberDataCheck;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.etcdfile.salvage.SalvageReport;
import io.lodestone.restore.InitialCluster;
import io.lodestone.restore.Restore;
import io.lodestone.restore.RestoreSource;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.etcd.BitnamiScripts;
import io.lodestone.restore.machine.etcd.EtcdSettings;
import io.lodestone.restore.machine.find.InstallationFinder;
import io.lodestone.restore.member.PointData;
import io.lodestone.restore.salvage.SnapshotSalvage;
import io.lodestone.restore.swap.DataPlace;
import io.lodestone.restore.swap.Volumes;
import io.lodestone.revisions.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** A real etcd that is about to start, as {@code finder} has found it. Confined to one thread. */
public record StartingEtcd(Machine machine, InstallationFinder finder, Installation installation)
    implements StartingMember {
  /** etcd allocates two WAL files in advance. */
  private static final long LOG_BYTES = 128L << 20;

  private DataPlace place() {
    return DataPlace.inUse(machine, installation);
  }

  private Optional<ClusterSpec> initialSpec() {
    String token =
        Iterables.getFirst(finder.setting(installation, "initial-cluster-token"), "etcd-cluster");
    return Optional.of(finder.setting(installation, "initial-cluster"))
        .filter(entries -> !entries.isEmpty())
        .map(entries -> InitialCluster.parse(token, entries));
  }

  @Override
  public List<MemberSpec> initialCluster() {
    return initialSpec().map(ClusterSpec::members).orElse(List.of());
  }

  @Override
  public boolean wouldJoin(ClusterId clusterId, long memberId) {
    return finder.setting(installation, "initial-cluster-state").contains("existing")
        || initialSpec()
            .filter(spec -> spec.clusterId().equals(clusterId))
            .filter(spec -> spec.members().stream().anyMatch(one -> spec.memberId(one) == memberId))
            .isPresent();
  }

  @Override
  public boolean forcesNewCluster() {
    return finder.forcesNewCluster(installation);
  }

  @Override
  public Optional<BitnamiScripts> scripts() {
    return BitnamiScripts.of(new EtcdSettings(finder.settings(installation)));
  }

  @Override
  public Optional<String> rootPassword() {
    return BitnamiScripts.readRootPassword(
        new EtcdSettings(finder.settings(installation)), machine);
  }

  @Override
  public int settingsHash() {
    return finder.settings(installation).hashCode();
  }

  /** Before etcd opens its database, it creates and deletes a test file in that directory. */
  @Override
  public long openedStamp() throws IOException {
    Path snap = DurableFiles.parent(place().database());
    return Files.exists(snap) ? Files.getLastModifiedTime(snap).toMillis() : 0;
  }

  @Override
  public DataCondition check(long lastAppliedIndex) throws IOException {
    return MemberDataCheck.since(lastAppliedIndex, place().data(), place().wal());
  }

  @Override
  public Optional<BackendQuota> quota() {
    return Optional.of(
        BackendQuota.of(finder.setting(installation, BackendQuota.SETTING).stream().findFirst()));
  }

  @Override
  public void requireRoom() throws IOException {
    long database = Files.exists(place().database()) ? Files.size(place().database()) : 0;
    requireRoom(installation.dataDirectory(), database + LOG_BYTES);
    requireRoom(installation.walDirectory().orElse(installation.dataDirectory()), LOG_BYTES);
  }

  private void requireRoom(String directory, long neededBytes) throws IOException {
    long usable = new Volumes(machine).usableBytes(directory);
    if (usable < neededBytes) {
      throw new LodestoneException(
          "the volume of "
              + directory
              + " has "
              + Quantities.bytes(usable)
              + " free, and a repair needs at least "
              + Quantities.bytes(neededBytes),
          "make room, and start etcd again");
    }
  }

  @Override
  public Optional<Salvaged> salvage(Optional<PointData> backup, Path file)
      throws IOException, InterruptedException {
    SnapshotSalvage salvage = SnapshotSalvage.spillingTo(DurableFiles.parent(file));
    Stream.concat(Stream.of(place().data().resolve("member")), place().separateWal().stream())
        .filter(Files::isDirectory)
        .forEach(salvage::member);
    backup.map(PointData::restore).ifPresent(salvage::backup);
    SalvageReport report;
    try {
      report = salvage.writeTo(file, file.resolveSibling("doubts"));
    } catch (CorruptDataException | TruncatedDataException e) {
      LoggerFactory.getLogger(StartingEtcd.class)
          .atWarn()
          .addKeyValue("reason", e.getMessage())
          .log("nothing was salvaged");
      return Optional.empty();
    }
    return Optional.of(
        new Salvaged(
            report,
            Files.getLastModifiedTime(file).toInstant(),
            Restore.from(RestoreSource.snapshotFile(file)).recordedMembers().members()));
  }
}
