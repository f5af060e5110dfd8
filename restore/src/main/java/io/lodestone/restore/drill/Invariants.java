package io.lodestone.restore.drill;

import io.lodestone.api.Quantities;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.mvcc.EngineView;
import io.lodestone.mvcc.keyspace.LeaseKeys;
import io.lodestone.repository.notes.MemberList;
import io.lodestone.restore.InitialCluster;
import io.lodestone.restore.RecordedMembers;
import io.lodestone.restore.RevisionBump;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RowScan;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Checks rules that hold in every etcd cluster. Two restores that agree with each other can still
 * break them. Each method returns the violations.
 */
@NullMarked
final class Invariants {
  private Invariants() {}

  static List<String> ofLeases(EngineView restored) {
    int missing = LeaseKeys.missingLeases(restored.stored()).size();
    return missing == 0
        ? List.of()
        : List.of(
            "the keys of " + Quantities.count(missing, "missing lease") + " would never expire");
  }

  /** Clients compare a key's revisions, so those must match its place in the history. */
  static List<String> ofRevisions(RowScan restored, long revision) throws IOException {
    List<String> violations = new ArrayList<>();
    restored.scan(
        row -> {
          if (row.main() > revision || !hasOwnRevisions(row)) {
            violations.add(
                "the row at revision "
                    + row.main()
                    + " has revisions that do not fit its place in the history");
          }
          return violations.isEmpty();
        });
    return violations;
  }

  private static boolean hasOwnRevisions(RevisionRecord row) {
    if (row.tombstone() || row.value().isEmpty()) {
      return true;
    }
    KeyValue key = row.keyValue();
    return key.getModRevision() == row.main() && key.getCreateRevision() <= row.main();
  }

  /** A restore with an automatic bump must start above every revision that clients have seen. */
  static List<String> ofBump(long highestKnown, long seenByClients) {
    long start = highestKnown + RevisionBump.AUTO.revisions(0);
    return start > seenByClients
        ? List.of()
        : List.of(
            "a restore with an automatic bump would start at revision "
                + start
                + ", but clients have seen "
                + seenByClients);
  }

  /**
   * A restore that leaves out a voter can leave two clusters running.
   *
   * @param reported the members as the cluster itself listed them
   */
  static List<String> ofMembers(List<MemberSpec> restored, List<MemberList.Entry> reported) {
    List<MemberSpec> voters = new RecordedMembers(reported, true).namedVoters();
    return restored.equals(voters)
        ? List.of()
        : List.of(
            "a restore would have the voters "
                + InitialCluster.format(restored)
                + ", but the cluster has "
                + InitialCluster.format(voters));
  }
}
