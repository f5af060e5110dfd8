package io.lodestone.etcdfile.replay;

import io.lodestone.api.etcdserverpb.InternalRaftRequest;
import io.lodestone.api.etcdserverpb.Request;
import io.lodestone.api.raftpb.ConfChange;
import io.lodestone.etcdfile.wal.LogEntries;
import io.lodestone.etcdfile.wal.MemberLog;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Matcher;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the members that were added and never started. A member publishes its name when it starts,
 * and every release writes that to its Raft log, even those that leave it out of their database.
 * Used once.
 */
@NullMarked
public final class UnstartedMembers {
  private UnstartedMembers() {}

  /** Returns the ids of those whose addition is in this log, and who publish nothing after it. */
  public static Set<Long> in(MemberLog log) throws IOException {
    Finder finder = new Finder();
    try (LogEntries entries = log.entries(log.firstIndex() - 1, log.lastIndex())) {
      for (var entry = entries.next(); entry.isPresent(); entry = entries.next()) {
        EntryDispatcher.visit(entry.get(), finder);
      }
    }
    return Set.copyOf(finder.ids);
  }

  private static final class Finder implements EntryDispatcher.Visitor {
    private static final int HEX = 16;

    private final Set<Long> ids = new HashSet<>();

    @Override
    public void request(InternalRaftRequest request) {
      if (request.hasClusterMemberAttrSet()) {
        ids.remove(request.getClusterMemberAttrSet().getMemberID());
      }
    }

    @Override
    public void v2Request(Request request) {
      Matcher path = LogScan.V2_ATTRIBUTES.matcher(request.getPath());
      if (path.matches()) {
        ids.remove(Long.parseUnsignedLong(path.group(1), HEX));
      }
    }

    @Override
    public void confChange(ConfChange change) {
      switch (change.getType()) {
        case ConfChangeAddNode, ConfChangeAddLearnerNode -> {
          // A promotion has the type of an addition, but only a running learner is promoted.
          if (!change.getContext().toStringUtf8().contains("\"isPromote\":true")) {
            ids.add(change.getNodeId());
          }
        }
        case ConfChangeRemoveNode -> ids.remove(change.getNodeId());
        case ConfChangeUpdateNode -> {}
      }
    }
  }
}
