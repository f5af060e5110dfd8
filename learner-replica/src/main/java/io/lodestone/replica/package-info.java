/**
 * A live copy that serves. {@link io.lodestone.replica.Replica} joins a running cluster to an
 * engine and the engine to a server; start there, then {@code SourceFollower} (the thread that
 * applies what the source did). {@link io.lodestone.replica.Standby} does the same from a backup
 * repository. {@code ReplicaAdmin} carries out pauses and promotions on threads of its own.
 *
 * <p>Invariants: what is served is a state that the source had; the engine's own revision is the
 * only memory of how far the copy has come; a linearizable read never answers with less than what
 * the source had acknowledged when it was asked, unless a standby shows the past on purpose; a new
 * base replaces the old one only when it is complete.
 */
package io.lodestone.replica;
