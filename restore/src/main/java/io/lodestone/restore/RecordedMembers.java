package io.lodestone.restore;

import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.MemberState;
import io.lodestone.revisions.StreamItem.SideState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Reads the voting members that a base records. */
@NullMarked
final class RecordedMembers {
  private RecordedMembers() {}

  /** Reads {@code base} up to its first row, and returns its voters in the order of their names. */
  static List<MemberSpec> read(RevisionStream base, Consumer<String> warnings)
      throws IOException, InterruptedException {
    List<MemberSpec> voters = new ArrayList<>();
    for (StreamItem item = base.next();
        item instanceof BaseStart || item instanceof SideState;
        item = base.next()) {
      if (item instanceof BaseStart) {
        voters.clear();
      } else if (item instanceof MemberState state && !state.member().getIsLearner()) {
        toSpec(state.member(), warnings).ifPresent(voters::add);
      }
    }
    voters.sort(Comparator.comparing(MemberSpec::name));
    return List.copyOf(voters);
  }

  private static Optional<MemberSpec> toSpec(Member member, Consumer<String> warnings) {
    if (member.getName().isBlank() || member.getPeerURLsList().isEmpty()) {
      warnings.accept(
          "skipping member "
              + Long.toHexString(member.getID())
              + " at "
              + member.getPeerURLsList()
              + ", which was added but never started");
      return Optional.empty();
    }
    return Optional.of(new MemberSpec(member.getName(), member.getPeerURLsList()));
  }
}
