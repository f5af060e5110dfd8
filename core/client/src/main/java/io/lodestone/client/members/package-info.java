/**
 * Adds, promotes and removes the members of a cluster. {@link
 * io.lodestone.client.members.MemberChanges} makes one attempt at a change, and {@link
 * io.lodestone.client.members.MemberRetry} repeats it until the cluster is ready for it. Whether a
 * change is safe is for the job to decide.
 *
 * <p>Invariant: a change may be repeated after any failure, also if its answer was lost.
 */
@NullMarked
package io.lodestone.client.members;

import org.jspecify.annotations.NullMarked;
