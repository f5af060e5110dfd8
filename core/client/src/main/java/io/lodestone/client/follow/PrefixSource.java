package io.lodestone.client.follow;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.FollowOptions;
import io.lodestone.revisions.RevisionSource;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.files.PrivateFiles;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.util.Optional;

/**
 * Reads the keys of a running cluster that begin with a prefix, and their changes, as a stream of
 * revisions. It is for users who may read only these keys. A range request gives the base, and a
 * watch gives the changes after it.
 *
 * <p>It does not report other keys, revisions that changed none of its keys, history from before
 * the base, the true sub revisions, leases (only their ids in the keys), users, roles, alarms or
 * members. If a member loses an event, that is not noticed. In a stream of all keys it would be
 * noticed, since a revision would be missing.
 *
 * <p>The stream survives the loss of members and connections. It starts again with a new base if
 * the cluster has compacted revisions that were not read yet, or if its revision has gone back. If
 * possible, a new base is read at the revision up to which the earlier streams of this object were
 * complete. Then the watch continues from there, and no change is missing. While nobody reads,
 * changes wait in the spool. Thread-safe.
 */
public final class PrefixSource implements RevisionSource {
  /** The position before the first Complete, without a revision and a time. */
  static final Complete NOTHING = new Complete(0, Instant.MIN);

  private final EtcdConnection connection;
  private final ByteString prefix;
  private final FollowOptions options;
  private final Clock clock;

  /** The last position up to which a stream has delivered everything. */
  private volatile Complete delivered = NOTHING;

  /**
   * @param connection the caller closes it, after the streams
   * @param prefix not empty
   */
  public PrefixSource(
      EtcdConnection connection, ByteString prefix, FollowOptions options, Clock clock) {
    if (prefix.isEmpty()) {
      throw new IllegalArgumentException("an empty prefix is the whole keyspace");
    }
    this.connection = connection;
    this.prefix = prefix;
    this.options = options;
    this.clock = clock;
  }

  /** Fails at once if the cluster cannot be reached or denies access. */
  @Override
  public RevisionStream openAtBase(Reason reason) throws IOException {
    return open(Optional.of(reason), delivered);
  }

  /** Fails at once if the cluster cannot be reached or denies access. */
  @Override
  public RevisionStream openAfter(long revision) throws IOException {
    return open(
        revision < 1 ? Optional.of(Reason.INITIAL) : Optional.empty(),
        new Complete(revision, Instant.MIN));
  }

  private RevisionStream open(Optional<Reason> base, Complete position) throws IOException {
    long unused = connection.revision(KeyRange.prefix(prefix));
    PrivateFiles.createDirectories(options.spoolDirectory());
    return new PrefixStream(
        connection, prefix, options, clock, base, position, mark -> delivered = mark);
  }
}
