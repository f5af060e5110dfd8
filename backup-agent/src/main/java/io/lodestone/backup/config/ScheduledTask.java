package io.lodestone.backup.config;

import java.util.Locale;

/** The tasks that an agent can run on a schedule. */
public enum ScheduledTask {
  /** A new base, taken from the source. */
  BASE,
  /** A new base, made from the previous one and the backup log, without requests to the source. */
  SYNTHESIZE,
  /** Merging the entries of the backup log as they age. */
  COMPACT,
  /** Deleting backups that the retention policy no longer keeps. */
  EXPIRE,
  /** Reading every object of the cluster's history again. */
  VERIFY,
  /** Restoring the newest point as a test, and comparing it with the source. */
  DRILL,
  /** Bringing the second repository up to date. */
  COPY,
  /** Defragmenting the source member by member, which frees the disk space of deleted rows. */
  DEFRAGMENT,
  /** Compacting, defragmenting and disarming the source, if a member is near its quota. */
  RECLAIM,
  /** Inspecting the source's health, alarms and consistency. Every agent does that. */
  INSPECT;

  /** The name in settings, logs and metrics, for example {@code base}. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
