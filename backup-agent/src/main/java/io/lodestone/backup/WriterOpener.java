package io.lodestone.backup;

import com.google.protobuf.ByteString;
import io.lodestone.api.ClusterId;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.RepositoryHeldException;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupAudit;
import io.lodestone.repository.verdict.BackupVerdict;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.repository.write.TakeoverTimeout;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.repository.write.WriterSilence;
import io.lodestone.repository.write.Writers;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the writer of one cluster's backup. If the newest point of its lineage is damaged, the
 * writer begins the next timeline instead. Confined to one thread.
 *
 * @param prefix the prefix of all keys that are backed up; empty for a complete cluster
 */
record WriterOpener(
    Repository repository,
    ClusterId clusterId,
    Optional<ByteString> prefix,
    WriterIdentity holder,
    WriterSettings writing,
    WriterSilence silence) {

  private static final Logger LOG = LoggerFactory.getLogger(WriterOpener.class);

  /**
   * If the previous agent ran on this machine and its process has ended, takes over from it without
   * waiting. A continuous backup also replaces a running process of the same agent. One that ends
   * by itself does not, since nothing would back the cluster up afterwards.
   */
  RepositoryWriter open(TakeoverTimeout timeout, StopCondition stopCondition) throws IOException {
    try {
      return openIntact(timeout);
    } catch (RepositoryHeldException e) {
      if (stopCondition == StopCondition.FOLLOW && e.holder().isSameAgentAs(holder)) {
        return openIntact(TakeoverTimeout.FORCED);
      }
      boolean sameHost = e.holder().host().equals(holder.host());
      if (!sameHost || ProcessHandle.of(e.holder().pid()).isPresent()) {
        throw e;
      }
      LOG.atInfo()
          .addKeyValue("holder", e.holder())
          .log("taking over from an agent whose process has ended");
      return openIntact(TakeoverTimeout.FORCED);
    }
  }

  private RepositoryWriter openIntact(TakeoverTimeout timeout) throws IOException {
    repository.repairRoot();
    Optional<Lineage> newest = repository.newest(Lineage.history(clusterId, prefix));
    if (newest.isEmpty()) {
      return openNewest(timeout);
    }
    if (!timeout.equals(TakeoverTimeout.FORCED)) {
      silence.await(repository, newest.get(), holder, writing.clock());
    }
    // The recorded verdict costs less, and a standby asks every second. The monitor audits later.
    Optional<BackupVerdict> damaged =
        BackupVerdict.isNewestDamaged(repository, newest.get())
            ? audited(newest.get())
            : Optional.empty();
    if (damaged.isPresent()) {
      return openAfter(damaged.get(), timeout);
    }
    try {
      return openNewest(timeout);
    } catch (LodestoneException e) {
      repository.damage().record(repository.log(newest.get()), Damage.orRethrow(e));
      return openAfter(audited(newest.get()).orElseThrow(() -> e), timeout);
    }
  }

  /** A fresh verdict, if it says that the newest point is damaged. Objects may have come back. */
  private Optional<BackupVerdict> audited(Lineage lineage) throws IOException {
    return Optional.of(new BackupAudit(repository, lineage, writing.clock()).run())
        .filter(verdict -> verdict.has(BackupVerdict.Kind.NEWEST_DAMAGED));
  }

  private RepositoryWriter openNewest(TakeoverTimeout timeout) throws IOException {
    return prefix.isEmpty()
        ? Writers.open(repository, clusterId.value(), holder, timeout, writing)
        : Writers.open(repository, clusterId.value(), prefix.get(), holder, timeout, writing);
  }

  private RepositoryWriter openAfter(BackupVerdict damaged, TakeoverTimeout timeout)
      throws IOException {
    RepositoryWriter writer =
        Writers.openAfter(
            repository, damaged.lineage(), damaged.damage(), prefix, holder, timeout, writing);
    LOG.atWarn()
        .addKeyValue("damagedLineage", damaged.lineage())
        .addKeyValue("reason", damaged.problem().orElseThrow().text())
        .addKeyValue("lineage", writer.lineage())
        .log("the backup is damaged; starting a new lineage with a new base");
    return writer;
  }
}
