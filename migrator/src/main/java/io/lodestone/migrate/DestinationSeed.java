package io.lodestone.migrate;

import io.lodestone.api.ClusterId;
import io.lodestone.etcdfile.member.FirstRaftIndex;
import io.lodestone.revisions.RevisionSink;
import io.lodestone.revisions.StoreImportOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Says where the initial data of a destination are written before it is started, and in which form:
 * as data directories of stock etcd, or as that of a Lodestone store.
 */
public interface DestinationSeed {

  /** The directories that will be written, none of which may exist before. */
  List<Path> targets();

  /** The id that the new cluster will have, if it is known in advance. */
  Optional<ClusterId> clusterId();

  /** How many members the new cluster will have. */
  int members();

  /** Opens a sink for the base; nothing appears in {@link #targets} before its commit. */
  RevisionSink open(StoreImportOptions rules) throws IOException;

  /** The same with the Raft index to start at, which only stock etcd needs. */
  default RevisionSink open(StoreImportOptions rules, FirstRaftIndex index) throws IOException {
    return open(rules);
  }
}
