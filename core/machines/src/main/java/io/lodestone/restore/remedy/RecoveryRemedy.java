package io.lodestone.restore.remedy;

import io.lodestone.api.Remedy;

/** What the hints of a recovery advise. */
public enum RecoveryRemedy implements Remedy {
  /** Write data directories, and start the members oneself. */
  RESTORE_BY_HAND,
  NAME_INSTALLATION,
  NAME_MEMBERS,
  /** Go on although the cluster has a quorum. */
  REPLACE_RUNNING,
  UNDO,
  /** Recover all machines from one place. */
  NAME_HOSTS,
  NAME_REMOTE_COMMAND,
  /** Save what is left of damaged files. */
  SALVAGE,
  /** Replace one member of a cluster that still has a quorum. */
  REJOIN,
  /** Give the client URL of a member that runs. */
  NAME_HEALTHY_MEMBER,
  REMOVE_MEMBER,
  /** Write deleted keys or objects back into the running cluster. */
  RESTORE_DELETED,
  /** Restore the whole cluster. */
  RECOVER_CLUSTER,
  /** Map old names and addresses to new ones. */
  MAP_HOSTS,
  /** Copy this build to the other machines. */
  COPY_PROGRAM,
  /** Also replace the files that differ from the kept ones. */
  REPLACE_FILES,
  /** Start the member that an interrupted rejoin has stopped. */
  CANCEL_REJOIN,
  /** Run the recovery that an automatic repair has declined. */
  RECOVER_BY_HAND,
  /** Rejoin a member in a pod, whose etcd Lodestone cannot stop or start. */
  REJOIN_POD,
  /** Take the data from the newest member, instead of the backup. */
  FROM_SURVIVOR,
  /** Say that the recovered cluster is a copy, which needs no backup. */
  DECLARE_COPY,
  /** Back the recovered cluster up in the place of one that still runs. */
  TAKE_OVER_BACKUP,
  /** Install and start the backup agent. */
  INSTALL_AGENT,
  /** Ask for the verdict on the backup. */
  CHECK_BACKUP,
  /** Check that the members have the same data. */
  COMPARE_MEMBERS,
  /** Write the units of automatic repair again. */
  INSTALL_REPAIR
}
