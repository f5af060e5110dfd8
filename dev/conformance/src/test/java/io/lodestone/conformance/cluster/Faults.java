package io.lodestone.conformance.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.api.etcdserverpb.MoveLeaderRequest;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.StatusRequest;
import io.lodestone.sandbox.ProgramRunner;
import io.lodestone.testkit.MemberNetworks;
import io.lodestone.testkit.SmallDisk;
import io.lodestone.testkit.WallClocks;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * What can happen to a member, or to as many as may be lost at a time. While it lasts the others
 * serve, and when it returns it is over and the member is back. Confined to one thread.
 */
final class Faults {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /** Writes of this class are below it. */
  static final String PREFIX = "h/";

  /** One kind of it. */
  interface Fault {
    void strike(int index) throws IOException, InterruptedException;
  }

  /** Those who use the cluster meanwhile. */
  interface Users {
    /** Something that grows with every answer they get. */
    long answers();

    /** Returns once each has been served again, by the members that are left. */
    void awaitService();

    /**
     * Sends reads to a member that is paused or cut off, and does not wait for their responses.
     *
     * @param acknowledged a revision that the others have made without it
     */
    default void readAtAbsent(int index, long acknowledged) {}
  }

  private final Members members;
  private final int size;
  private final Surroundings surroundings;
  private final Random random;
  private final Users users;

  /** {@code random} decides where a fault has a choice. */
  Faults(Members members, int size, Surroundings surroundings, Random random, Users users) {
    this.members = members;
    this.size = size;
    this.surroundings = surroundings;
    this.random = random;
    this.users = users;
  }

  /** Whatever the surroundings allow. */
  List<Fault> all() {
    List<Fault> all = ofMachines();
    if (surroundings.network().isPresent()) {
      all.addAll(List.of(this::cut, this::flap, this::mute, this::choke));
    }
    return all;
  }

  /** The same without the faults of networks. */
  List<Fault> ofMachines() {
    List<Fault> all = new ArrayList<>(List.of(this::kill, this::pause, this::lead, this::replace));
    if (surroundings.disk().isPresent()) {
      all.add(index -> fill());
    }
    if (surroundings.clocks().isPresent()) {
      all.add(this::jump);
    }
    if (!surroundings.power().isEmpty()) {
      all.addAll(List.of(this::unplug, index -> blackout()));
    }
    return all;
  }

  /** The next ones serve in the place of those that are lost. */
  private void awaitOthers(int index) {
    long unused = awaitWrite(index % size, "without");
    users.awaitService();
  }

  void kill(int index) throws IOException {
    members.kill(index);
    awaitOthers(index + 1);
    members.start(index);
  }

  void pause(int index) throws IOException, InterruptedException {
    signal("-STOP", members.pid(index));
    try {
      long acknowledged = awaitWrite((index + 1) % size, "without");
      users.awaitService();
      users.readAtAbsent(index, acknowledged);
    } finally {
      signal("-CONT", members.pid(index));
    }
  }

  /**
   * It leads, and misses that the others elect another one and write. A paused member soon notices
   * when it wakes up, so it is cut off from the others where it has a network of its own.
   */
  void depose(int index) throws IOException, InterruptedException {
    lead(index);
    long unused = awaitWrite(index, "leading");
    if (surroundings.network().isPresent()) {
      isolate(index);
    } else {
      pause(index);
    }
  }

  /** It neither hears the others nor reaches them; clients reach it. */
  private void isolate(int index) throws IOException, InterruptedException {
    MemberNetworks cables = surroundings.network().orElseThrow();
    int[] others = IntStream.range(0, size).filter(other -> other != index).toArray();
    for (int other : others) {
      cables.mute(1 + index, 1 + other);
      cables.mute(1 + other, 1 + index);
    }
    users.readAtAbsent(index, firstWrite(others[0]));
    awaitOthers(index + 1);
    for (int other : others) {
      cables.unmute(1 + index, 1 + other);
      cables.unmute(1 + other, 1 + index);
    }
  }

  /** Like {@link #awaitWrite}, but does not wait for writes that went to a leader that is gone. */
  private long firstWrite(int index) {
    PutRequest put =
        PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(PREFIX + "first")).build();
    AtomicLong revision = new AtomicLong();
    ManagedChannel channel = channel(index);
    try {
      await()
          .atMost(TIMEOUT)
          .pollInterval(Duration.ofMillis(20))
          .until(
              () -> {
                var unused =
                    Futures.transform(
                        KVGrpc.newFutureStub(channel).put(put),
                        response -> revision.getAndSet(response.getHeader().getRevision()),
                        MoreExecutors.directExecutor());
                return revision.get() > 0;
              });
      return revision.get();
    } finally {
      channel.shutdownNow();
    }
  }

  private static void signal(String signal, long pid) throws IOException, InterruptedException {
    assertThat(ProgramRunner.run(List.of("kill", signal, Long.toString(pid)))).isEmpty();
  }

  /** Has a member lead, if the one that does will have it. */
  void lead(int index) {
    long id =
        ask(index, member -> member.status(StatusRequest.getDefaultInstance()))
            .getHeader()
            .getMemberId();
    MoveLeaderRequest request = MoveLeaderRequest.newBuilder().setTargetID(id).build();
    for (int i = 0; i < size; i++) {
      try {
        var unused = ask(i, member -> member.moveLeader(request));
      } catch (StatusRuntimeException e) {
        // All but the leader refuse.
        assertThat(e.getStatus().getDescription()).isNotNull();
      }
    }
  }

  /** Another one, without its data, takes its place. */
  private void replace(int index) throws IOException {
    Membership others = new Membership(members.endpoints(), (index + 1) % size);
    others.remove(members.peerUrl(index));
    members.kill(index);
    members.forget(index);
    boolean learner = random.nextBoolean();
    others.add(members.peerUrl(index), learner);
    members.start(index);
    if (learner) {
      others.promote(members.peerUrl(index));
    }
  }

  /** As many as may be cut off, beginning with {@code index}. */
  private void cut(int index) throws IOException, InterruptedException {
    MemberNetworks cables = surroundings.network().orElseThrow();
    int count = 1 + random.nextInt((size - 1) / 2);
    for (int i = 0; i < count; i++) {
      cables.cut(1 + (index + i) % size);
    }
    awaitOthers(index + count);
    for (int i = 0; i < count; i++) {
      cables.mend(1 + (index + i) % size);
    }
  }

  private void flap(int index) throws IOException, InterruptedException {
    MemberNetworks cables = surroundings.network().orElseThrow();
    for (int i = 0; i < 8; i++) {
      cables.cut(1 + index);
      awaitSomeAnswers();
      cables.mend(1 + index);
      awaitSomeAnswers();
    }
  }

  /** A few answers, or, where nobody is served, less time than an election takes. */
  private void awaitSomeAnswers() {
    awaitAnswers(40, Duration.ofMillis(400));
  }

  private void awaitAnswers(int most, Duration longest) {
    long enough = users.answers() + random.nextInt(most);
    long deadline = System.nanoTime() + longest.toNanos();
    await()
        .atMost(TIMEOUT)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(5))
        .until(() -> users.answers() >= enough || System.nanoTime() - deadline >= 0);
  }

  /** What it sends to the others is lost, while it hears them; clients reach it. */
  private void mute(int index) throws IOException, InterruptedException {
    MemberNetworks cables = surroundings.network().orElseThrow();
    for (int other = 0; other < size; other++) {
      if (other != index) {
        cables.mute(1 + index, 1 + other);
      }
    }
    awaitOthers(index + 1);
    for (int other = 0; other < size; other++) {
      if (other != index) {
        cables.unmute(1 + index, 1 + other);
      }
    }
  }

  /** It can hardly keep up, if at all. */
  private void choke(int index) throws IOException, InterruptedException {
    MemberNetworks cables = surroundings.network().orElseThrow();
    cables.choke(1 + index);
    for (int i = 0; i < 10; i++) {
      awaitSomeAnswers();
    }
    awaitOthers(index + 1);
    cables.release(1 + index);
  }

  /** The first member's disk; it may end by that, as etcd does. */
  private void fill() throws IOException {
    SmallDisk small = surroundings.disk().orElseThrow();
    small.fill();
    awaitOthers(1);
    small.makeRoom();
    long unused = awaitWrite(0, "with-room", true);
  }

  /** Its clock is wrong by up to a day, until it jumps again. */
  private void jump(int index) throws IOException {
    WallClocks clocks = surroundings.clocks().orElseThrow();
    clocks.set("m" + index, Duration.ofSeconds(random.nextInt(-86_400, 86_400)));
    awaitOthers(index + 1);
  }

  /** It loses power, and with it what it had not synced. */
  private void unplug(int index) throws IOException {
    members.strike(index);
    awaitOthers(index + 1);
    members.start(index);
  }

  /** All lose power, in the midst of their work, and serve again when this returns. */
  void blackout() throws IOException {
    awaitAnswers(3000, Duration.ofSeconds(3));
    for (int i = 0; i < size; i++) {
      members.kill(i);
    }
    for (int i = 0; i < size; i++) {
      members.strike(i);
    }
    for (int i = 0; i < size; i++) {
      members.start(i);
    }
    for (int i = 0; i < size; i++) {
      long unused = awaitWrite(i, "light");
    }
  }

  /** Returns once the member has had a write acknowledged, with its revision. */
  long awaitWrite(int index, String name) {
    return awaitWrite(index, name, false);
  }

  /**
   * @param revive whether it is started again where it ends meanwhile
   */
  private long awaitWrite(int index, String name, boolean revive) {
    PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(PREFIX + name)).build();
    ManagedChannel channel = channel(index);
    try {
      return await()
          .atMost(TIMEOUT)
          .pollDelay(Duration.ZERO)
          .ignoreExceptions()
          .until(
              () -> {
                if (revive && !members.isAlive(index)) {
                  members.start(index);
                }
                channel.resetConnectBackoff();
                return KVGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(10, TimeUnit.SECONDS)
                    .put(put)
                    .getHeader()
                    .getRevision();
              },
              revision -> revision > 0);
    } finally {
      channel.shutdownNow();
    }
  }

  private ManagedChannel channel(int index) {
    return NettyChannelBuilder.forTarget(members.endpoints().get(index)).usePlaintext().build();
  }

  private <T> T ask(int index, Function<MaintenanceGrpc.MaintenanceBlockingStub, T> question) {
    ManagedChannel channel = channel(index);
    try {
      return question.apply(
          MaintenanceGrpc.newBlockingStub(channel).withDeadlineAfter(60, TimeUnit.SECONDS));
    } finally {
      channel.shutdownNow();
    }
  }
}
