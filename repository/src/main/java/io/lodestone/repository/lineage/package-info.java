/**
 * Works out how the histories in a repository relate to each other, and drops one. Start with
 * {@link LineageFamily}.
 */
package io.lodestone.repository.lineage;
