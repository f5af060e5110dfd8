package io.lodestone.client.follow;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.FollowOptions;
import io.lodestone.client.UnavailableException;
import io.lodestone.revisions.RevisionSource;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamOrigin;
import io.lodestone.revisions.files.PrivateFiles;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the present keys below a prefix from a running cluster, without later changes. If the
 * cluster has no quorum, the keys come from the first member that answers. They may be all that can
 * be saved. Thread-safe.
 */
public final class PrefixSnapshotSource implements RevisionSource {
  private static final Logger LOG = LoggerFactory.getLogger(PrefixSnapshotSource.class);

  private final EtcdConnection connection;
  private final ByteString prefix;
  private final FollowOptions options;
  private final Clock clock;

  /**
   * @param connection closed by the caller, after the streams
   * @param prefix not empty
   * @param options names the directory for the keys
   */
  public PrefixSnapshotSource(
      EtcdConnection connection, ByteString prefix, FollowOptions options, Clock clock) {
    this.connection = connection;
    this.prefix = prefix;
    this.options = options;
    this.clock = clock;
  }

  /** Fails at once if no member can be reached, or if none grants access. */
  @Override
  public RevisionStream openAtBase(Reason reason) throws IOException {
    PrivateFiles.createDirectories(options.spoolDirectory());
    KeyRange keys = KeyRange.prefix(prefix);
    boolean quorum = hasQuorum(keys);
    Instant now = clock.instant();
    PrefixSnapshotReader base =
        quorum
            ? PrefixSnapshotReader.fetch(connection, keys, 0, options.spoolDirectory())
            : PrefixSnapshotReader.fetchWithoutQuorum(connection, keys, options.spoolDirectory());
    if (!quorum) {
      LOG.atWarn()
          .addKeyValue("revision", base.revision())
          .log("the cluster has no quorum: writes that the responding member lacks are not saved");
    }
    StreamOrigin origin = new StreamOrigin(connection.clusterId().value(), base.memberId(), "");
    return new Stream(base, new BaseStart(origin, now, reason, Optional.of(prefix)));
  }

  /** Always begins with a base, since later changes are not read. */
  @Override
  public RevisionStream openAfter(long revision) throws IOException {
    return openAtBase(Reason.REQUESTED);
  }

  private boolean hasQuorum(KeyRange keys) {
    try {
      return connection.revision(keys) > 0;
    } catch (LodestoneException e) {
      if (!UnavailableException.isAbsence(e)) {
        throw e;
      }
      return false;
    }
  }

  /** Confined to the reader's thread. */
  private static final class Stream implements RevisionStream {
    private final PrefixSnapshotReader base;
    private final Queue<StreamItem> first;
    private final Complete end;
    private boolean ended;

    Stream(PrefixSnapshotReader base, BaseStart start) {
      this.base = base;
      this.first =
          new ArrayDeque<>(List.of(start, new Compaction(base.revision(), base.revision())));
      first.addAll(base.leases());
      this.end = new Complete(base.revision(), start.capturedAt());
    }

    @Override
    public Optional<StreamItem> poll(Duration maxWait) throws IOException {
      if (!first.isEmpty()) {
        return Optional.of(first.remove());
      }
      if (ended) {
        return Optional.of(new End());
      }
      Optional<StreamItem> row = base.next().map(StreamItem.class::cast);
      ended = row.isEmpty();
      return ended ? Optional.of(end) : row;
    }

    @Override
    public void close() throws IOException {
      base.close();
    }
  }
}
