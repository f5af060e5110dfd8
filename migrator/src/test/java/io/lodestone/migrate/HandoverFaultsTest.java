package io.lodestone.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lodestone.api.raftpb.EntryType;
import io.lodestone.api.raftpb.Message;
import io.lodestone.api.raftpb.MessageType;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.FlakyTcpProxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Handovers to one member of stock etcd, whose link loses chosen messages. */
@Tag("slow")
@Tag("once")
final class HandoverFaultsTest {
  private static final String END_OF_HEADERS = "\r\n\r\n";

  /** etcd writes what it has applied to its database every 100 ms. */
  private static final Duration WRITTEN = Duration.ofMillis(200);

  @TempDir Path folder;

  private final AtomicBoolean campaigning = new AtomicBoolean();

  @Test
  void aHandoverWhoseCommitIsLostIsRepeated() throws Exception {
    AtomicLong removal = new AtomicLong(Long.MAX_VALUE);
    try (Move move = move("3.5");
        FlakyTcpProxy link = linkTo(move)) {
      CompletableFuture<Void> run =
          start(
              move,
              link,
              message -> {
                message.getEntriesList().stream()
                    .filter(entry -> entry.getType() == EntryType.EntryConfChange)
                    .forEach(entry -> removal.set(entry.getIndex()));
                return !campaigning.get() && message.getCommit() >= removal.get();
              });
      run.join();

      assertThat(removal).doesNotHaveValue(Long.MAX_VALUE);
      assertTakenOver(move);
    }
  }

  @ParameterizedTest
  @MethodSource("io.lodestone.sandbox.EtcdRelease#testedMinors")
  void aMemberThatIsKilledBeforeItsElectionIsElectedAfterItsRestart(String release)
      throws Exception {
    try (Move move = move(release);
        FlakyTcpProxy link = linkTo(move)) {
      CompletableFuture<Void> run =
          start(move, link, message -> message.getType() == MessageType.MsgTimeoutNow);
      await().atMost(Move.TIMEOUT).pollInterval(Duration.ofMillis(5)).untilTrue(campaigning);
      Thread.sleep(WRITTEN.toMillis());

      move.destination().member(0).kill();
      link.cutAt(piece -> false);
      move.destination().member(0).start();
      run.join();

      assertTakenOver(move);
    }
  }

  private Move move(String to) throws Exception {
    EtcdCluster source = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("source")).start();
    return new Move(source, EtcdRelease.of(to), 1, folder);
  }

  private static FlakyTcpProxy linkTo(Move move) throws Exception {
    return FlakyTcpProxy.to(URI.create(move.plan().peerUrls().get("m1")).getAuthority());
  }

  private CompletableFuture<Void> start(Move move, FlakyTcpProxy link, Predicate<Message> isLost)
      throws Exception {
    link.cutAt(
        piece -> {
          Message message = posted(piece);
          if (message.getType() == MessageType.MsgTimeoutNow) {
            campaigning.set(true);
          }
          return isLost.test(message);
        });
    NewEtcdDirectories seed =
        Move.seed(Map.of("m1", "http://" + link.endpoint()), move.plan().dataDir("m1").getParent());
    Move.put(move.old, "a", "1");
    CompletableFuture<Void> run =
        move.start(move.tuned(builder -> builder.toSeed(seed).byLog()).migration(true));
    move.launchDestination();
    return run;
  }

  /** The message in the body of a request; an empty one for all other data. */
  private static Message posted(byte[] piece) {
    int headers = new String(piece, StandardCharsets.ISO_8859_1).indexOf(END_OF_HEADERS);
    try {
      return Message.parseFrom(
          ByteString.copyFrom(piece)
              .substring(headers < 0 ? 0 : headers + END_OF_HEADERS.length()));
    } catch (InvalidProtocolBufferException e) {
      return Message.getDefaultInstance();
    }
  }

  private static void assertTakenOver(Move move) {
    move.assertEqualAtEveryRevision();
    assertThat(Move.put(move.fresh(), "first", "there")).isEqualTo(move.old.revision() + 1);
  }
}
