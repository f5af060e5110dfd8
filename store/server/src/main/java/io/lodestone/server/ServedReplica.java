package io.lodestone.server;

import io.lodestone.mvcc.Engine;
import io.lodestone.server.cluster.SwitchableMembership;
import io.lodestone.server.lease.SwitchableLeaseTimes;
import io.lodestone.server.proposal.SwitchableProposals;
import org.jspecify.annotations.NullMarked;

/**
 * The running parts of a replica, which a {@link StandaloneMember} takes over at its promotion.
 * Immutable.
 */
@NullMarked
record ServedReplica(
    Engine engine,
    RunningServices serving,
    SwitchableProposals proposals,
    SwitchableLeaseTimes leaseTimes,
    SwitchableMembership membership) {}
