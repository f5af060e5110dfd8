package io.lodestone.inspect.space;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * What {@link Reclaim#run} has done. Immutable.
 *
 * @param members their sizes afterwards, in the order of the plan
 * @param disarmed whether a NOSPACE alarm was cleared
 */
public record ReclaimResult(ReclaimPlan plan, List<MemberSpace> members, boolean disarmed) {
  public ReclaimResult {
    members = List.copyOf(members);
  }

  /** Whether a member is still above this share of its quota. Another run would gain little. */
  public boolean isAbove(int percent) {
    return members.stream().anyMatch(member -> member.isAbove(percent));
  }

  /** For example {@code Shrank m1 from 8.1 MiB to 0.1 MiB. The cluster accepts writes again.} */
  public String summary() {
    String sizes =
        IntStream.range(0, members.size())
            .mapToObj(
                i ->
                    members.get(i).name()
                        + " from "
                        + MemberSpace.mebibytes(plan.members().get(i).sizeBytes())
                        + " to "
                        + MemberSpace.mebibytes(members.get(i).sizeBytes()))
            .collect(Collectors.joining(", "));
    return "Shrank "
        + sizes
        + "."
        + (disarmed ? " The cluster accepts writes again." : "")
        + members.stream()
            .filter(member -> member.isAbove(Reclaim.NEARLY_FULL_PERCENT))
            .findFirst()
            .map(member -> " But " + member.usage() + ": delete keys or raise the quota soon.")
            .orElse("");
  }
}
