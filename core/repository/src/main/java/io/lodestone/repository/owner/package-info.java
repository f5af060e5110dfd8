/**
 * Ties each lineage to a configured cluster. The cluster id cannot do that: etcd derives it from
 * peer URLs and a token, so unrelated clusters with default flags have the same one.
 *
 * <p>{@link io.lodestone.repository.owner.Ownership} decides whether a running cluster may use a
 * lineage.
 */
@NullMarked
package io.lodestone.repository.owner;

import org.jspecify.annotations.NullMarked;
