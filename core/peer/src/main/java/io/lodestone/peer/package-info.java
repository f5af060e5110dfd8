/**
 * How members of etcd talk to each other: HTTP/1.1, with endless responses as streams. Start
 * reading at {@link io.lodestone.peer.LearnerNetwork}, which does all of it for one learner.
 *
 * <p>A member's messages come in the answers to our own requests ({@code GET /raft/stream/...}, one
 * for appended entries and one for the rest), or are posted to our port ({@code POST /raft}); a
 * database always is ({@code POST /raft/snapshot}). Our own messages are posted. Everything that
 * arrives waits in one bounded {@link io.lodestone.peer.PeerInbox}, in front of one thread.
 *
 * <p>Invariant: lengths that peers send are checked before anything is allocated.
 *
 * <p>Each inbound stream has a thread that waits for room in the inbox (32 MiB), so that the
 * sending member waits too. One database is received at a time. Each member has one posted message
 * in flight; beyond 64 waiting ones, the oldest is dropped. A stream that is silent for 5 s is
 * broken and opened again.
 */
package io.lodestone.peer;
