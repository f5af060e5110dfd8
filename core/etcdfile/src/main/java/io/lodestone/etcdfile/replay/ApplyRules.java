package io.lodestone.etcdfile.replay;

import io.lodestone.auth.AuthRules;

/**
 * Selects how the entries of a member's Raft log are applied, since releases of etcd differ in
 * that. The result must be the same as on the member itself. Immutable.
 *
 * @param checksNestedTransactions whether the quota and permissions also apply to nested
 *     transactions. 3.4 does not check them; newer releases do.
 */
record ApplyRules(boolean checksNestedTransactions) {

  /** The rules of a cluster of {@code clusterVersion}, for example {@code 3.5.0}. */
  static ApplyRules of(String clusterVersion) {
    return new ApplyRules(!clusterVersion.matches("3\\.[0-4]\\..*"));
  }

  /** The corresponding rules for checks of permissions. */
  AuthRules auth() {
    return checksNestedTransactions ? AuthRules.ETCD_3_5 : AuthRules.ETCD_3_4;
  }
}
