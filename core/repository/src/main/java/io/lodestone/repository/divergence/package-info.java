/**
 * Keeps track of members whose data differ from the rest of their cluster, and of the revisions
 * that the backup may have read from them. The agent compares the members. {@link
 * io.lodestone.repository.divergence.MemberFindings} is what it has found.
 */
@NullMarked
package io.lodestone.repository.divergence;

import org.jspecify.annotations.NullMarked;
