/**
 * Says whether a backup can be relied on. A {@link BackupAudit} looks for missing objects, {@link
 * VerdictReader} adds the recorded results of other checks, and {@link BackupJudge} completes the
 * {@link BackupVerdict} with what depends on who asks.
 */
@NullMarked
package io.lodestone.repository.verdict;

import org.jspecify.annotations.NullMarked;
