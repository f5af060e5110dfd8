package io.lodestone.auth;

/**
 * Selects the release of etcd whose rules decide how auth requests in Raft's log are applied. 3.4
 * checks fewer permissions than 3.5, for example. All members of a cluster must use the same rules
 * to get the same result.
 */
public enum AuthRules {
  /**
   * Permissions within nested transactions, and of the leases that a transaction's puts use, are
   * not checked; any range can be granted; Raft's log carries passwords, empty ones too.
   */
  ETCD_3_4,
  /** The rules of 3.5.30. */
  ETCD_3_5;

  boolean checksNestedTransactions() {
    return this != ETCD_3_4;
  }

  boolean checksLeasesInTransactions() {
    return this != ETCD_3_4;
  }

  boolean checksGrantedRanges() {
    return this != ETCD_3_4;
  }

  /**
   * Whether an empty password is hashed. Since 3.5, its stored hash is empty, which no password
   * matches.
   */
  boolean hashesEmptyPasswords() {
    return this == ETCD_3_4;
  }
}
