package io.lodestone.operator.migration;

import io.lodestone.operator.access.AccessSettings;
import java.util.List;
import java.util.Map;

/**
 * What the operator has looked up for the worker of a migration. Immutable.
 *
 * @param resource the name of the {@code EtcdMigration}
 */
record MigrationTask(String resource, String uid, Side source, Side destination) {
  /**
   * One of the two clusters.
   *
   * @param selector with which the clients' Service leads here; empty if there is no such Service
   * @param pods are restarted when the clients leave this side; none unless the spec asks for that
   */
  record Side(AccessSettings access, Map<String, String> selector, List<String> pods) {}
}
