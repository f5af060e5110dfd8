/**
 * Works out how the histories in a repository relate to each other. Start with {@link
 * ClusterHistory}; {@link Successions} records which cluster has replaced which.
 */
package io.lodestone.repository.lineage;
