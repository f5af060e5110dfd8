/**
 * When and what to back up. {@link Backup} joins a running cluster to a repository: a base, then
 * all changes, flushed at short intervals; start there.
 *
 * <p>A backup runs on the thread that calls it. The package {@code daemon} runs many, by settings
 * and schedules.
 *
 * <p>{@code BackupAgent} runs one {@code WriterTerm} for each attempt. {@code WriterOpener} takes
 * over the log with a CLAIM. {@code BackupSession} then has {@code EtcdClusterSource} open a watch
 * and download a snapshot from the same member, and hands each item to {@code RepositoryWriter},
 * which packs frames into parts of 8 MiB. The base exists once its entry is created. Changes then
 * pass {@code KeyspaceWatch}, {@code RevisionAssembler} and {@code Spool}, and become a SEGMENT
 * each second. For one prefix, {@code PrefixSource} is the source. What a killed run has left in
 * the spool is deleted by the next.
 *
 * <p>Later bases wait in {@code BaseQueue}. {@code BackgroundBases} uploads each as a {@code
 * BaseDraft} on a thread of its own, and the session appends it between two revisions. While the
 * store fails, {@link RetrySupervisor} keeps the writer trying and the stream open.
 *
 * <p>{@code BackupMonitor} audits on its own thread. Every 5 s it looks for the newest base (not in
 * a bucket) and for a CORRUPT alarm (for a prefix, once a minute). Every 20 s (55 s in a bucket),
 * and after each base and task, it checks the objects of the newest point: about 15 requests, one
 * for each new entry up to 200, and one for each 1,000 entries up to 10,000, after which the next
 * round continues. Sizes are compared for the newest 2,000 entries, and for merged entries and
 * parts. In every thirtieth round it checks older points, with about five requests for each base
 * and one for each 1,000 entries. After damage the agent pauses for a second, and for up to 5
 * minutes if damage keeps returning within a minute.
 *
 * <p>{@code SnapshotComparisonScheduler} compares one cluster at a time in the process. If it
 * cannot read an object, it tries twice more, five minutes apart; a comparison that was cut short
 * is repeated at the next start. {@code SourceHashScheduler} has one request in flight, and skips
 * what is due meanwhile.
 */
package io.lodestone.backup;
