package io.lodestone.restore.member;

import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.repository.notes.MemberList;
import io.lodestone.restore.RecordedMembers;
import java.time.Instant;
import java.util.List;

/** A snapshot of the member's own data. */
public record MemberExport(long revision, Instant stateAt, RecordedMembers recorded) {
  /** An export whose members are known to be these voters. */
  public MemberExport(long revision, Instant stateAt, List<MemberSpec> voters) {
    this(
        revision,
        stateAt,
        new RecordedMembers(
            voters.stream()
                .map(
                    voter ->
                        new MemberList.Entry("", voter.name(), voter.peerUrls(), List.of(), false))
                .toList(),
            true));
  }

  public List<MemberSpec> members() {
    return recorded.namedVoters();
  }
}
