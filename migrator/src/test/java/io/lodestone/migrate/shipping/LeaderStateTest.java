package io.lodestone.migrate.shipping;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lodestone.api.raftpb.Entry;
import io.lodestone.api.raftpb.Message;
import io.lodestone.api.raftpb.MessageType;
import io.lodestone.migrate.cluster.LogRequests;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A leader of two followers, whose logs end with entry 4 of term 1. */
final class LeaderStateTest {
  private static final Entry COMPACTION = LogRequests.compact(7);

  private final LeaderState state = new LeaderState(9, List.of(1L, 2L));

  @BeforeEach
  void lead() {
    state.lead(new LogPosition(4, 1), 2);
  }

  private static Message.Builder from(long member, MessageType type) {
    return Message.newBuilder().setFrom(member).setType(type);
  }

  private void acknowledge(long member, long index) {
    state.receive(from(member, MessageType.MsgAppResp).setIndex(index).build());
  }

  @Test
  void anEntryIsCommittedOnlyWhenEveryFollowerHasIt() throws Exception {
    state.append(List.of(COMPACTION));
    Message append = state.nextMessage(1);
    assertThat(append.getIndex()).isEqualTo(4);
    assertThat(append.getLogTerm()).isEqualTo(1);
    assertThat(append.getEntriesList()).extracting(Entry::getIndex).containsExactly(5L, 6L);

    acknowledge(1, 6);
    assertThat(state.await(6, Duration.ZERO)).isFalse();
    assertThat(state.nextMessage(1).getCommit()).isEqualTo(4);

    acknowledge(2, 6);
    assertThat(state.await(6, Duration.ZERO)).isTrue();
    assertThat(state.nextMessage(1).getCommit()).isEqualTo(6);
  }

  @Test
  void onlyASoleFollowerGetsEntriesWithTheirCommit() throws Exception {
    LeaderState ofOne = new LeaderState(9, List.of(1L));
    ofOne.lead(new LogPosition(4, 1), 2);
    for (LeaderState leader : List.of(state, ofOne)) {
      leader.commitOnSending();
      leader.append(List.of(COMPACTION));
    }

    assertThat(state.nextMessage(1).getCommit()).isEqualTo(4);
    assertThat(ofOne.nextMessage(1).getCommit()).isEqualTo(6);
    assertThat(ofOne.await(6, Duration.ZERO)).as("it has not acknowledged them").isFalse();
  }

  @Test
  void aWithheldCommitArrivesOnlyWithAnEntryThatIsCommittedToo() throws Exception {
    state.withholdCommits();
    acknowledge(1, 5);
    acknowledge(2, 5);
    assertThat(state.nextMessage(1).getCommit()).isEqualTo(4);

    assertThat(state.lastAppends(List.of(COMPACTION)))
        .hasSize(2)
        .allSatisfy(
            append -> {
              assertThat(append.getIndex()).isEqualTo(5);
              assertThat(append.getEntriesList()).extracting(Entry::getIndex).containsExactly(6L);
              assertThat(append.getCommit()).isEqualTo(6);
            });
  }

  @Test
  void aSenderThatIsBeingStoppedDoesNotGetTheLastEntriesWithoutTheirCommit() {
    List<Message> unused = state.lastAppends(List.of(COMPACTION));
    Thread.currentThread().interrupt();

    assertThatThrownBy(() -> state.nextMessage(1)).isInstanceOf(InterruptedException.class);
  }

  @Test
  void aLeaderThatHasResignedAnswersNoRead() {
    state.receive(from(1, MessageType.MsgReadIndex).build());
    List<Message> unused = state.lastAppends(List.of(COMPACTION));
    state.receive(from(2, MessageType.MsgReadIndex).build());

    for (long member : List.of(1L, 2L)) {
      Thread.currentThread().interrupt(); // ends the wait for a message
      assertThatThrownBy(() -> state.nextMessage(member)).isInstanceOf(InterruptedException.class);
    }
  }

  @Test
  void whatAFollowerRejectsIsSentAgainInItsHigherTerm() throws Exception {
    Message first = state.nextMessage(1);
    state.receive(from(1, MessageType.MsgAppResp).setTerm(30).setIndex(5).setReject(true).build());

    Message again = state.nextMessage(1);
    assertThat(again.getEntriesList()).isEqualTo(first.getEntriesList());
    assertThat(again.getTerm()).isEqualTo(30);
  }

  @Test
  void aFollowerThatHasLostWhatItAcknowledgedStopsTheLeader() {
    acknowledge(1, 5);
    state.receive(from(1, MessageType.MsgAppResp).setIndex(5).setReject(true).build());
    assertThatThrownBy(() -> state.await(5, Duration.ZERO))
        .hasMessageContaining("has lost entries");
  }

  @Test
  void aClientsWriteIsDroppedAndAMembersAnnouncementIsNot() {
    ByteString announcement =
        io.lodestone.api.etcdserverpb.Request.newBuilder()
            .setID(1)
            .setMethod("PUT")
            .setPath("/0/members/1/attributes")
            .build()
            .toByteString();
    state.receive(
        from(1, MessageType.MsgProp)
            .addEntries(COMPACTION)
            .addEntries(LogRequests.removeMember(9))
            .build());
    assertThat(state.lastIndex()).isEqualTo(5);
    state.receive(
        from(1, MessageType.MsgProp).addEntries(Entry.newBuilder().setData(announcement)).build());
    assertThat(state.lastIndex()).isEqualTo(6);
  }
}
