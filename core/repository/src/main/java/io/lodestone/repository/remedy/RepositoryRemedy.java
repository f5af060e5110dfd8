package io.lodestone.repository.remedy;

import io.lodestone.api.Remedy;

/** What the hints of a repository advise. */
public enum RepositoryRemedy implements Remedy {
  /** Start an agent that writes into the repository. */
  START_BACKUP,
  /** Start an agent on another machine too. */
  ADD_AGENT,
  /** Take a new base. */
  TAKE_BASE,
  /** Prove the backup by a drill. */
  RUN_DRILL,
  /** Look at what can be restored. */
  DESCRIBE,
  /** Verify every object. */
  VERIFY,
  /** Look at the other lineages. */
  LIST_LINEAGES,
  /** Name one of the lineages that the hint lists. */
  NAME_LINEAGE,
  /** Look at what changed between two revisions. */
  COMPARE_REVISIONS,
  /** Record that the loss or the damage is known. */
  ACCEPT,
  /** Inspect the cluster. */
  INSPECT,
  /** Give the keyset. */
  NAME_KEYSET,
  /** Give the keyset as a file. */
  NAME_KEYSET_FILE,
  /** Make a new keyset. */
  MAKE_KEYSET,
  /** Add a new primary key to the keyset. */
  ROTATE_KEYSET,
  /** State that a refused cluster is the owner of the lineage. */
  CONFIRM_SAME_CLUSTER,
  /** Replace the data of one member with those of the others. */
  REJOIN_MEMBER,
  /** Accept contents that the keyset does not vouch for. */
  ALLOW_UNAUTHENTICATED
}
