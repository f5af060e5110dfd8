package io.lodestone.backup.config;

/** The settings of a cluster that are written as well as read. */
public enum ClusterSetting {
  PREFIX("prefix"),
  FLUSH_INTERVAL("flush-interval"),
  FLUSH_SIZE("flush-size"),
  IDLE_INTERVAL("idle-interval"),
  HASH_INTERVAL("hash-interval"),
  HASH_MAX_SIZE("hash-max-size"),
  QUOTA_BYTES("quota-bytes"),
  UPLOAD_RATE("upload-rate"),
  BASE_UPLOAD_RATE("base-upload-rate"),
  COMPRESSION_LEVEL("compression-level"),
  PARALLEL_UPLOADS("parallel-uploads"),
  KEEP("keep"),
  RECLAIM_ABOVE("reclaim-above"),
  COMPARE_SNAPSHOTS("compare-snapshots"),
  EXPIRE_PREDECESSORS("expire-predecessors"),
  MASS_DELETIONS("mass-deletions"),
  NOTIFY("notify"),
  TIME_ZONE("time-zone"),
  SCHEDULES("schedules"),
  KEEP_FILES("keep-files"),
  ETCD_BINARY("etcd-binary"),
  MOVES_TO("moves-to"),
  ACCEPT("accept");

  private final String key;

  ClusterSetting(String key) {
    this.key = key;
  }

  /** Returns the name in the file. */
  String key() {
    return key;
  }
}
