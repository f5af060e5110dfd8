/**
 * The small objects beside a log: marks, results of checks and drills, hashes of the source,
 * origins, and the addresses of copies.
 */
package io.lodestone.repository.notes;
