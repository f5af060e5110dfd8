package io.lodestone.conformance.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.lodestone.api.etcdserverpb.HashKVRequest;
import io.lodestone.api.etcdserverpb.HashKVResponse;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.StatusRequest;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.testkit.SmallDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A member that takes over the leader's state becomes its equal, although in the middle of that it
 * is killed, loses power or has a full disk, or its leader is killed.
 */
@Tag("slow")
@Timeout(240)
final class KilledTakeoverTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Duration STARTS_WITHIN = Duration.ofSeconds(30);
  private static final Duration MISSED_AFTER = Duration.ofSeconds(15);
  private static final int VICTIM = 1;
  private static final int ATTEMPTS = 4;
  private static final int VALUES = 96;

  private static final int DISK_MIB = 512;

  /** Enough to start, and for a part of the leader's state. */
  private static final long ROOM_BYTES = 48 << 20;

  /** Who was gone for half of the values takes over the state. */
  private static final String[] SHORT_LOG = {
    "--snapshot-count=" + VALUES / 2, "--experimental-snapshot-catchup-entries=0"
  };

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  /** What is on the victim's disk when it is killed. */
  private enum Moment {
    /** Part of the leader's state. */
    FETCHING,
    /** The victim's own state, which has just been moved out of the way. */
    REPLACING;

    boolean hasCome(Path data) throws IOException {
      return switch (this) {
        case FETCHING -> hasIncoming(data.resolve("raft").resolve("checkpoints"));
        case REPLACING -> Files.exists(data.resolve("store.replaced"));
      };
    }

    private static boolean hasIncoming(Path checkpoints) throws IOException {
      try (Stream<Path> found = Files.list(checkpoints)) {
        return found.anyMatch(path -> path.getFileName().toString().startsWith("incoming"));
      } catch (NoSuchFileException e) {
        return false; // a member that starts clears it
      }
    }
  }

  @ParameterizedTest
  @EnumSource(Moment.class)
  @EnabledIf("io.lodestone.conformance.cluster.Surroundings#killsBesidePowerLosses")
  void itBecomesTheLeadersEqual(Moment moment) throws Exception {
    takeOver(moment, Surroundings.PLAIN);
  }

  /** What it had not synced at that moment is gone. */
  @ParameterizedTest
  @EnumSource(Moment.class)
  void itDoesSoAlsoAfterALossOfPower(Moment moment) throws Exception {
    try (Surroundings surroundings = Surroundings.withoutReliablePower(folder, 2)) {
      takeOver(moment, surroundings);
    }
  }

  private void takeOver(Moment moment, Surroundings surroundings) throws Exception {
    try (MemberProcesses members =
        MemberProcesses.startFounders(folder, 1, 2, Optional.empty(), surroundings)) {
      write(members, 0, VALUES);
      Membership changes = new Membership(members.endpoints(), 0);
      boolean killed = false;
      for (int attempt = 0; attempt < ATTEMPTS && !killed; attempt++) {
        changes.add(members.peerUrl(VICTIM), true);
        members.start(VICTIM);
        killed = killAt(moment, members);
        if (!killed) {
          members.kill(VICTIM);
          changes.remove(members.peerUrl(VICTIM));
          members.forget(VICTIM);
        }
      }
      assertThat(killed).as("it was killed at %s", moment).isTrue();
      members.start(VICTIM);
      changes.promote(members.peerUrl(VICTIM));
      awaitEqual(members, 0);
      write(members, 0, 1);
      awaitEqual(members, 0);
    }
  }

  /** Of three members, one is gone then, and one has nothing yet: only together they go on. */
  @Test
  void itTakesOverFromTheNextLeaderWhereTheFirstIsKilled() throws Exception {
    try (MemberProcesses members =
        MemberProcesses.start(folder, 3, Optional.empty(), Surroundings.PLAIN, SHORT_LOG)) {
      write(members, 0, 1);
      members.kill(VICTIM);
      write(members, 0, VALUES);
      int leader = leads(members, 0) ? 0 : 2;
      int next = 2 - leader;
      members.start(VICTIM);
      assertThat(isSeen(Moment.FETCHING, members.data(VICTIM), STARTS_WITHIN)).isTrue();

      members.kill(leader);

      write(members, next, 1);
      awaitEqual(members, next);
      members.start(leader);
      awaitEqual(members, leader);
    }
  }

  @Test
  void itWaitsForRoomOnItsDisk() throws Exception {
    try (SmallDisk disk = SmallDisk.make(Files.createDirectory(folder.resolve("small")), DISK_MIB);
        MemberProcesses members =
            MemberProcesses.start(
                folder,
                3,
                Optional.empty(),
                new Surroundings(Optional.empty(), Optional.of(disk), Optional.empty(), List.of()),
                SHORT_LOG)) {
      write(members, 0, 1);
      members.kill(0);
      write(members, VICTIM, VALUES);
      disk.fill();
      disk.leave(ROOM_BYTES);

      members.start(0);

      Path log = folder.resolve("m0.log");
      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () ->
                  assertThat(Files.readString(log))
                      .contains("cannot store the leader's checkpoint", "No space left on device"));
      disk.makeRoom();
      awaitEqual(members, 0);
    }
  }

  private static boolean leads(Members members, int index) {
    ManagedChannel channel = channel(members, index);
    try {
      StatusResponse status =
          MaintenanceGrpc.newBlockingStub(channel)
              .withDeadlineAfter(30, TimeUnit.SECONDS)
              .status(StatusRequest.getDefaultInstance());
      return status.getLeader() == status.getHeader().getMemberId();
    } finally {
      channel.shutdownNow();
    }
  }

  /** False where that moment was over before it was seen. */
  private boolean killAt(Moment moment, MemberProcesses members) throws IOException {
    Path data = members.data(VICTIM);
    boolean come =
        isSeen(Moment.FETCHING, data, STARTS_WITHIN)
            && (moment == Moment.FETCHING || isSeen(moment, data, MISSED_AFTER));
    if (come) {
      members.strike(VICTIM);
    }
    return come;
  }

  /** Looks for the replacement without a pause, since it lasts only some milliseconds. */
  private static boolean isSeen(Moment moment, Path data, Duration timeout) throws IOException {
    long deadline = System.nanoTime() + timeout.toNanos();
    boolean seen = moment.hasCome(data);
    while (!seen && System.nanoTime() < deadline) {
      LockSupport.parkNanos(moment == Moment.FETCHING ? TimeUnit.MILLISECONDS.toNanos(1) : 0);
      seen = moment.hasCome(data);
    }
    return seen;
  }

  /** Again where the leader was killed in between. */
  private static void write(Members members, int through, int values) throws IOException {
    Random random = new Random(5);
    byte[] value = new byte[1 << 20];
    ManagedChannel channel = channel(members, through);
    try {
      for (int i = 0; i < values; i++) {
        random.nextBytes(value);
        PutRequest put =
            PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("key" + i))
                .setValue(ByteString.copyFrom(value))
                .build();
        KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel).withWaitForReady();
        await()
            .pollDelay(Duration.ZERO)
            .atMost(TIMEOUT)
            .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
            .until(() -> kv.withDeadlineAfter(60, TimeUnit.SECONDS).put(put).hasHeader());
      }
    } finally {
      channel.shutdownNow();
    }
  }

  /** The victim and the {@code other}. */
  private static void awaitEqual(Members members, int other) {
    ManagedChannel model = channel(members, other);
    ManagedChannel victim = channel(members, VICTIM);
    try {
      await()
          .atMost(TIMEOUT)
          .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
          .until(() -> state(model).equals(state(victim)));
    } finally {
      model.shutdownNow();
      victim.shutdownNow();
    }
  }

  private static String state(ManagedChannel channel) {
    channel.resetConnectBackoff();
    HashKVResponse state =
        MaintenanceGrpc.newBlockingStub(channel)
            .withDeadlineAfter(30, TimeUnit.SECONDS)
            .hashKV(HashKVRequest.getDefaultInstance());
    return state.getHeader().getRevision() + " " + state.getHash();
  }

  private static ManagedChannel channel(Members members, int index) {
    return NettyChannelBuilder.forTarget(members.endpoints().get(index)).usePlaintext().build();
  }
}
