/**
 * The requests that cutover, rollback and lease protection make to a cluster. A simulation replaces
 * {@link Cluster} and {@link LeaseChannel}; one contract test holds for it and for stock etcd.
 */
@NullMarked
package io.lodestone.migrate.cluster;

import org.jspecify.annotations.NullMarked;
