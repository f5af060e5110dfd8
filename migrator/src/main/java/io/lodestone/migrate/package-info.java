/**
 * Moves a running cluster: the destination gets every revision of the source, with its own number,
 * while clients keep writing. This package is the API; start at {@link
 * io.lodestone.migrate.Migration}.
 *
 * <p>It depends only on {@code journal} and {@code remedy}. {@code control} implements it, and has
 * the order of all steps, and {@code journal} is its memory, with the table of legal transitions.
 * It drives one {@code run.TransferMethod}, from the package {@code replay}, {@code lateseed},
 * {@code shipping} or {@code members}. The first three fill a new cluster, and share {@code
 * cutover}, which builds on {@code follow}, {@code fence}, {@code proof}, {@code leases} and {@code
 * rollback}. {@code lockstep} turns revisions into transactions.
 *
 * <p>Invariants: each step is in the journal before it is taken; a run that fails or is aborted
 * before the cutover lifts the fence; only what was compared is reported as equal; a lease that is
 * renewed on one side does not expire on the other, and a held one not even without a process. Only
 * the thread that calls {@code run} writes the journal.
 */
package io.lodestone.migrate;
