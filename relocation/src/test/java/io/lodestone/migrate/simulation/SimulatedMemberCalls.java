package io.lodestone.migrate.simulation;

import io.lodestone.api.ErrorCode;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.client.Endpoint;
import io.lodestone.client.SimulatedFailures;
import io.lodestone.client.members.MemberCalls;
import io.lodestone.migrate.journal.Stage;
import io.lodestone.testkit.simulation.SimulatedProcess;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Carries one process's membership calls, loses some answers, and checks what each has done. */
@NullMarked
record SimulatedMemberCalls(ReplacementWorld world, SimulatedProcess process)
    implements MemberCalls {
  @Override
  public List<Endpoint> endpoints() {
    return world.members.endpoints();
  }

  @Override
  public StatusResponse status(Endpoint member) {
    return world.members.status(member);
  }

  @Override
  public long revision(Endpoint member) {
    return world.members.revision(member);
  }

  @Override
  public List<Member> list(Endpoint member) {
    return world.members.list(member);
  }

  @Override
  public Member addLearner(Endpoint leader, List<String> peerUrls) {
    send();
    Member added = world.members.addLearner(leader, peerUrls);
    answer("add " + peerUrls);
    return added;
  }

  @Override
  public Member addVoter(Endpoint leader, List<String> peerUrls) {
    throw new AssertionError("a migration adds only learners");
  }

  @Override
  public void promote(Endpoint leader, long id) {
    send();
    world.members.promote(leader, id);
    answer("promote " + id);
  }

  @Override
  public void remove(Endpoint leader, long id) {
    send();
    world.requireUnlessJustCrashed(world.members.leaderId() != id, "the leader is removed");
    world.checkRemoval();
    world.members.remove(leader, id);
    answer("remove " + id);
  }

  @Override
  public void moveLeader(Endpoint leader, long successor) {
    send();
    world.members.moveLeader(leader, successor);
    int needed = world.crashes + (world.stage() == Stage.FINISHING ? 1 : 0);
    world.leaderMoves++;
    world.require(world.leaderMoves <= needed, "the leader is moved without need");
    answer("move the leader to " + successor);
  }

  private void send() {
    try {
      process.sleep(Duration.ofMillis(100));
    } catch (InterruptedException e) {
      throw new AssertionError("nothing interrupts a command", e);
    }
    process.step();
    if (world.oneIn(4)) {
      throw new StoreException(ErrorCode.UNHEALTHY);
    }
  }

  private void answer(String request) {
    world.simulation.trace(request);
    world.requireUnlessJustCrashed(world.members.hasQuorum(), "the quorum is lost");
    world.checkInvariants();
    process.step();
    if (world.lostAnswers > 0) {
      world.lostAnswers--;
      throw SimulatedFailures.timedOut(request);
    }
  }
}
