/**
 * Moves a running cluster: the destination gets every revision of the source, with its own number,
 * while clients keep writing; the writers wait only from the fence to the proof of equality.
 *
 * <p>Start reading at {@link io.lodestone.migrate.Migration}, then {@code MigrationRun}, the state
 * machine, {@code DestinationSeeding}, {@code CatchUpReplication} (the replay) and {@code
 * CutoverVerification} (from the fence on).
 *
 * <p>Invariants: each step is in the journal before it is taken; a run that fails or is aborted
 * before the cutover lifts the fence; only what was compared is reported as equal. Everything runs
 * on the thread that calls {@code run}.
 *
 * <p>{@code MigrationRun} is the state machine, and {@code Journal} its memory. {@code
 * DestinationSeeding} writes the base, from the member on which a watch was opened first. Leases in
 * it get a TTL of years until their client renews them. {@code CatchUpReplication} hands later
 * changes to {@code lockstep.RevisionReplaySink}, with up to 16 transactions in flight. {@code
 * CutoverVerification} rehearses the proof, {@code FenceAndDrain} raises the fence and takes the
 * last revisions, the proof is repeated, and {@code Cutover} runs the user's command. If hashes
 * differ only because releases hash differently, a digest of both snapshots decides. {@code
 * ReverseReplication} is the same in the other direction, and {@code RollbackMerge} the fallback.
 *
 * <p>Variants: {@code LogShipping} (by log), {@code MemberReplacement} (by members), {@code
 * RunningProof} and {@code LateComparison} (a large database), {@code UserTransfer} (users change),
 * {@code KineSource}, {@code OfflineSeeding} (a late seed), and {@code HistorySynthesizer} (a
 * running destination, or a gap), which writes a history with the same result as the one that was
 * compacted away. The destination's revision must then be below every create revision of the
 * source, and not above its compact revision.
 */
package io.lodestone.migrate;
