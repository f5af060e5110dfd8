package io.lodestone.restore.remedy;

import io.lodestone.api.Remedy;

/** What the hints of a restore advise. */
public enum RestoreRemedy implements Remedy {
  /** Read the source as the data directory of a stopped member. */
  READ_MEMBER_DIRECTORY,
  /** Write the directories of all members. */
  WRITE_ALL_MEMBERS,
  /** Leave out the keys that were attached to leases. */
  SKIP_LEASED_KEYS,
  /** Restore the keys that were attached to leases too. */
  RESTORE_LEASED_KEYS,
  /** Replace the values that the cluster has now. */
  OVERWRITE_KEYS,
  /** Name another revision or time. */
  CHOOSE_POINT,

  /** Name the file with the private key of an age recipient. */
  NAME_AGE_IDENTITY,

  /** Unpack in another directory. */
  CHOOSE_UNPACK_DIRECTORY,

  /** Import snapshots into a repository. */
  IMPORT_SNAPSHOTS,

  /** Name the cluster that gets the keys. */
  NAME_ENDPOINTS,

  /** Choose one of the clusters in the settings. */
  NAME_CLUSTER,
  /** Name the members of the new cluster. */
  NAME_MEMBERS,

  /** Name the version of etcd. */
  NAME_ETCD_VERSION
}
