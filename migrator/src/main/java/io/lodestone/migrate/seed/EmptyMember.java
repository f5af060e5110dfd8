package io.lodestone.migrate.seed;

import com.google.protobuf.ByteString;
import io.lodestone.etcdfile.member.LogEnd;
import io.lodestone.etcdfile.member.MemberDirectorySource;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.AuthState;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamItem.RoleState;
import io.lodestone.revisions.StreamItem.SideState;
import io.lodestone.revisions.StreamItem.UserState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A stopped member of a destination that has no keys. Immutable.
 *
 * @param auth its users, roles and state of authentication, which a seed keeps
 */
public record EmptyMember(List<SideState> auth) {
  /** Bounds the memory. A member that once had so many keys counts as used. */
  private static final int MAX_TRACKED_KEYS = 10_000;

  public EmptyMember {
    auth = List.copyOf(auth);
  }

  /** The same for a member that may have a {@code --wal-dir}. */
  public static Optional<EmptyMember> read(Path dataDirectory, Optional<Path> walDirectory)
      throws IOException, InterruptedException {
    List<SideState> auth = new ArrayList<>();
    Set<ByteString> keys = new HashSet<>();
    Path wal = walDirectory.orElse(dataDirectory.resolve("member/wal"));
    try (RevisionStream stream =
        new MemberDirectorySource(dataDirectory, wal, LogEnd.COMMITTED)
            .openAtBase(Reason.INITIAL)) {
      for (StreamItem item = stream.next();
          !(item instanceof End) && keys.size() < MAX_TRACKED_KEYS;
          item = stream.next()) {
        if (item instanceof AuthState || item instanceof UserState || item instanceof RoleState) {
          auth.add((SideState) item);
        } else if (item instanceof RevisionRecord row && row.tombstone()) {
          keys.remove(row.key());
        } else if (item instanceof RevisionRecord row && !row.key().isEmpty()) {
          keys.add(ByteString.copyFrom(row.key().toByteArray()));
        }
      }
    }
    return keys.isEmpty() ? Optional.of(new EmptyMember(auth)) : Optional.empty();
  }
}
