package io.lodestone.backup.config;

import com.google.protobuf.ByteString;
import io.lodestone.backup.FlushPolicy;
import io.lodestone.backup.files.FileSelection;
import io.lodestone.client.ClientOptions;
import io.lodestone.repository.retention.RetentionPolicy;
import io.lodestone.repository.write.WriterSettings;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * The backup settings of one cluster. Immutable; prints without secrets.
 *
 * @param name the cluster's name for people, logs and metrics, and in the repository's record of
 *     whose backup a lineage is
 * @param prefix the prefix of the keys to back up; empty for all keys
 * @param uploadBytesPerSecond the limit for the average upload rate to the repository; empty for no
 *     limit
 * @param writer how objects are written to the repository
 * @param copyTo the second repository; present if {@link ScheduledTask#COPY} is scheduled
 * @param retention what {@link ScheduledTask#EXPIRE} keeps
 * @param quotaBytes the members' {@code --quota-backend-bytes}, for {@link ScheduledTask#INSPECT}
 * @param reclaimPercent the share of the quota at which {@link ScheduledTask#RECLAIM} acts
 * @param comparesSnapshots whether each new snapshot is compared with the backup before it
 * @param files the files of this machine that are kept beside the data
 * @param deletions what counts as a mass deletion; empty if none is looked for
 * @param movesTo the destination of a migration, which is backed up once the clients use it
 * @param expiresPredecessors whether {@code keep} also applies to the cluster's earlier lineages
 * @param etcdBinary the stock etcd that drills start on the restored data
 * @param baseUploadBytesPerSecond the limit for bases that are made while the log continues; empty
 *     for {@code uploadBytesPerSecond}
 * @param createsRepository whether a missing repository is created, instead of reported
 */
public record ClusterSettings(
    String name,
    ClientOptions source,
    Optional<ByteString> prefix,
    RepositorySettings repository,
    FlushPolicy flush,
    WriterSettings writer,
    Optional<Double> uploadBytesPerSecond,
    Optional<RepositorySettings> copyTo,
    Map<ScheduledTask, Schedule> schedules,
    KeepSetting retention,
    long quotaBytes,
    int reclaimPercent,
    boolean comparesSnapshots,
    FileSelection files,
    NotifySettings notifications,
    Optional<DeletionPolicy> deletions,
    Optional<ClientOptions> movesTo,
    boolean expiresPredecessors,
    Optional<Path> etcdBinary,
    Optional<Double> baseUploadBytesPerSecond,
    boolean createsRepository,
    EncryptionSetting encryption) {
  public ClusterSettings {
    schedules = Map.copyOf(schedules);
  }

  /** The policy by which backups expire; empty if nothing expires. */
  public Optional<RetentionPolicy> keep() {
    return retention.policy();
  }

  /** The settings once the clients have moved: the source is now where they may move back to. */
  public ClusterSettings moved() {
    return new ClusterSettings(
        name,
        movesTo.orElseThrow(),
        prefix,
        repository,
        flush,
        writer,
        uploadBytesPerSecond,
        copyTo,
        schedules,
        retention,
        quotaBytes,
        reclaimPercent,
        comparesSnapshots,
        files,
        notifications,
        deletions,
        Optional.of(source),
        expiresPredecessors,
        etcdBinary,
        baseUploadBytesPerSecond,
        createsRepository,
        encryption);
  }
}
