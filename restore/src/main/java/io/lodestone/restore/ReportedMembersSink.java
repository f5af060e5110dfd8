package io.lodestone.restore;

import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.repository.notes.MemberList;
import io.lodestone.revisions.RevisionSink;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.MemberState;
import io.lodestone.revisions.StreamItem.SideState;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Replaces the member rows of a base by the list that the cluster last reported, as {@link
 * RecordedMembers} does. The rows lack later changes, and etcd 3.5.1 to 3.5.19 leave them stale.
 * Confined to one thread.
 */
@NullMarked
final class ReportedMembersSink implements RevisionSink {
  private final RevisionSink sink;
  private final MemberList reported;
  private final List<Member> rows = new ArrayList<>();

  /** When the base was captured, while its members are held back. */
  private Optional<Instant> capturedAt = Optional.empty();

  /**
   * @param sink closed with this one
   */
  ReportedMembersSink(RevisionSink sink, MemberList reported) {
    this.sink = sink;
    this.reported = reported;
  }

  @Override
  public void accept(StreamItem item) throws IOException, InterruptedException {
    if (item instanceof BaseStart start) {
      rows.clear();
      capturedAt = Optional.of(start.capturedAt());
    } else if (capturedAt.isPresent() && item instanceof MemberState state) {
      rows.add(state.member());
      return;
    } else if (capturedAt.isPresent() && !(item instanceof SideState)) {
      writeMembers(capturedAt.get());
      capturedAt = Optional.empty();
    }
    sink.accept(item);
  }

  private void writeMembers(Instant baseAt) throws IOException, InterruptedException {
    RecordedMembers ofBase =
        new RecordedMembers(rows.stream().map(MemberList.Entry::of).toList(), false);
    List<Member> members =
        ofBase.isReplacedBy(reported, baseAt)
            ? reported.members().stream().map(ReportedMembersSink::toMember).toList()
            : rows;
    for (Member member : members) {
      sink.accept(new MemberState(member));
    }
  }

  private static Member toMember(MemberList.Entry entry) {
    return Member.newBuilder()
        .setID(Long.parseUnsignedLong(entry.id(), 16))
        .setName(entry.name())
        .addAllPeerURLs(entry.peerUrls())
        .addAllClientURLs(entry.clientUrls())
        .setIsLearner(entry.learner())
        .build();
  }

  @Override
  public long commit() throws IOException, InterruptedException {
    return sink.commit();
  }

  @Override
  public void close() throws IOException {
    sink.close();
  }
}
