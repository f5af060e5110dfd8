/**
 * Backups of etcd clusters in an object store: the revision log itself, cut into entries. The
 * format and its promises are in {@code docs/formats/repository.md}.
 *
 * <p>Start at {@link Repository}. {@link RepositoryWriter} is the sink of a backup, {@link
 * RepositorySource} the source of a restore, {@link BackupContents} reads keys without a restore.
 * {@link LineageResolver} decides which history and point a person means, and {@link BackupVerdict}
 * says whether a backup can be relied on. Writers and streams are confined to one thread at a time,
 * everything else here is immutable or thread-safe.
 *
 * <p>This package is the API. The work is done in a package for each feature: {@code storage},
 * {@code write}, {@code point}, {@code detour}, {@code lookup}, {@code lineage}, {@code retention},
 * {@code copy}, {@code verify} and {@code notes}. Their types are public for this module only, and
 * may change.
 *
 * <h2>Classes by job</h2>
 *
 * <ul>
 *   <li><b>Open and describe a repository.</b> {@link Repository}, {@link RepositoryDescription},
 *       {@link LogTail}. Internal: {@code LineageQueries}.
 *   <li><b>Write a backup.</b> {@link RepositoryWriter}, {@link WriterSettings}, {@link
 *       ResumePosition}, {@link EntryBuilder}, {@link BaseDraft}, {@link BaseRequests}. Internal:
 *       {@code CommitOperation}, {@code WriterOpener}.
 *   <li><b>Allow only one writer.</b> {@link FencedLogWriter}, {@link TakeoverTimeout}, {@link
 *       WriterSilence}, {@link FencedException}, {@link RepositoryHeldException}.
 *   <li><b>Handle failed writes.</b> {@link StoreRetry}, {@link OptionalWrites}, {@link
 *       FullRepository}.
 *   <li><b>Tell whose backup it is.</b> {@link Ownership}, {@link LineageOwner}, {@link
 *       ConfiguredCluster}, {@link ForeignBackupException}.
 *   <li><b>Choose a history and a point.</b> {@link LineageResolver}, {@link Lineage}, {@link
 *       RecoveryTarget}, {@link RecoveryMoment}, {@link LineageChoiceException}.
 *   <li><b>Record replaced clusters.</b> {@link Successions}, {@link Succession}, {@link
 *       Successor}, {@link ClusterStart}, {@link UsedRevisions}.
 *   <li><b>Restore or follow a backup.</b> {@link RepositorySource}, {@link RestorePlan}, {@link
 *       DownloadCache}, {@link LogFeed}, {@link LogStep}.
 *   <li><b>Read keys without a restore.</b> {@link BackupContents}, {@link BackupState}, {@link
 *       KeyChange}, {@link KeyVersion}. Internal: {@code KeyHistory}.
 *   <li><b>Check a backup.</b> {@link BackupVerdict}, {@link BackupAudit}, {@link VerifyReport},
 *       {@link SnapshotComparison}, {@link CopyRows}, {@link SourceHash}, {@link SourceMismatches},
 *       {@link DrillProof}, {@link RehearsalRecord}. Internal: {@code CheckRecorder}, {@code
 *       DrillRecorder}.
 *   <li><b>Keep notes on members and agents.</b> {@link LineageNotes}, {@link MemberList}, {@link
 *       MemberHealth}, {@link MemberChecks}, {@link AgentBuild}.
 *   <li><b>Retain, compact and expire.</b> {@link RetentionPolicy}, {@link PredecessorRetention},
 *       {@link Mark}, {@link CompactionLevels}, {@link CompactionReport}, {@link ExpiryPlan},
 *       {@link ExpiryReport}. Internal: {@code LogMaintenance}.
 *   <li><b>Copy to another repository.</b> {@link RepositoryCopySettings}, {@link
 *       RepositoryCopyReport}. Internal: {@code LineageCopier}.
 * </ul>
 */
package io.lodestone.repository;
