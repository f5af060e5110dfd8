/**
 * Works out how the histories in a repository relate to each other, and drops one. Start with
 * {@link ClusterHistory}.
 */
package io.lodestone.repository.lineage;
