package io.lodestone.client.follow;

import com.google.common.collect.Iterables;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.ClusterSurvey;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.FollowOptions;
import io.lodestone.client.MemberStatus;
import io.lodestone.client.SnapshotDecoder;
import io.lodestone.client.SnapshotDownload;
import io.lodestone.client.UnavailableException;
import io.lodestone.client.spool.PendingSnapshot;
import io.lodestone.concurrent.Threads;
import io.lodestone.revisions.RevisionSource;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamOrigin;
import io.lodestone.revisions.files.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads one snapshot of a running cluster, without the changes after it. If the cluster has a
 * leader, the snapshot has everything that was acknowledged before the request. If not, the
 * snapshot comes from the newest member that answers. A snapshot needs no quorum, and may be all
 * that can be saved. Thread-safe.
 */
public final class ClusterSnapshotSource implements RevisionSource {
  private static final Logger log = LoggerFactory.getLogger(ClusterSnapshotSource.class);
  private static final int ATTEMPTS = 3;

  private final EtcdConnection connection;
  private final SnapshotDecoder decoder;
  private final FollowOptions options;
  private final Clock clock;

  /**
   * @param connection closed by the caller, after the streams
   * @param options names the directory for the file
   */
  public ClusterSnapshotSource(
      EtcdConnection connection, SnapshotDecoder decoder, FollowOptions options, Clock clock) {
    this.connection = connection;
    this.decoder = decoder;
    this.options = options;
    this.clock = clock;
  }

  /** Fails at once if no member can be reached, or if none grants access. */
  @Override
  public RevisionStream openAtBase(Reason reason) throws IOException {
    return new Stream(reason, newestFirst());
  }

  /** Always begins with a base, since later changes are not read. */
  @Override
  public RevisionStream openAfter(long revision) throws IOException {
    return openAtBase(Reason.REQUESTED);
  }

  private List<MemberStatus> newestFirst() {
    OptionalLong head = head();
    ClusterSurvey survey = ClusterSurvey.ofEndpoints(connection);
    List<MemberStatus> candidates = new ArrayList<>(survey.answers());
    if (candidates.isEmpty()) {
      throw Iterables.getLast(survey.failures().values());
    }
    // The leader has enough other work.
    candidates.sort(
        Comparator.comparing((MemberStatus one) -> one.revision() < head.orElse(Long.MAX_VALUE))
            .thenComparing(one -> head.isPresent() && one.leads())
            .thenComparing(MemberStatus::revision, Comparator.reverseOrder()));
    if (head.isEmpty()) {
      log.atWarn()
          .addKeyValue("member", candidates.get(0).endpoint())
          .addKeyValue("revision", candidates.get(0).revision())
          .log("the cluster has no quorum: writes that this member lacks are not saved");
    }
    return candidates;
  }

  /** After a failure, a shared endpoint may lead to another member. */
  private MemberStatus askAgain(MemberStatus earlier) {
    try {
      return new MemberStatus(earlier.endpoint(), connection.status(earlier.endpoint()));
    } catch (LodestoneException e) {
      return earlier; // The download reports the failure, and counts it as an attempt.
    }
  }

  /** The cluster's newest revision; empty if the cluster has no quorum. */
  private OptionalLong head() {
    try {
      return OptionalLong.of(connection.revision());
    } catch (LodestoneException e) {
      if (!UnavailableException.isAbsence(e)) {
        throw e;
      }
      return OptionalLong.empty();
    }
  }

  /** Confined to the reader's thread, except for {@link #close}. */
  private final class Stream implements RevisionStream {
    private final Reason reason;
    private final List<MemberStatus> candidates;
    private final ScratchDirectory scratch;
    private volatile SnapshotDelivery base;
    private volatile Thread capture;
    private int attempts;

    Stream(Reason reason, List<MemberStatus> candidates) throws IOException {
      this.reason = reason;
      this.candidates = candidates;
      this.scratch = ScratchDirectory.create(options.spoolDirectory(), "snapshot");
      begin();
    }

    private void begin() {
      MemberStatus from =
          attempts == 0
              ? candidates.get(0)
              : askAgain(candidates.get(attempts % candidates.size()));
      attempts++;
      Path file = scratch.path().resolve("base-" + attempts + ".db");
      StreamOrigin origin =
          new StreamOrigin(
              from.status().getHeader().getClusterId(),
              from.status().getHeader().getMemberId(),
              from.status().getVersion());
      PendingSnapshot pending =
          new PendingSnapshot(reason, origin, from.revision(), 0, new CompletableFuture<>());
      SnapshotDownload download =
          new SnapshotDownload(connection, from.endpoint(), origin, options.progress(), clock);
      boolean last = attempts >= ATTEMPTS * candidates.size();
      base = new SnapshotDelivery(pending, decoder);
      capture = Threads.daemon("snapshot", new SnapshotCapture(pending, download, file, last));
      capture.start();
    }

    @Override
    public Optional<StreamItem> poll(Duration maxWait) throws IOException, InterruptedException {
      if (base.end().isPresent()) {
        return Optional.of(new End());
      }
      Optional<StreamItem> item = base.poll(maxWait);
      if (item.isEmpty() && base.isAbandoned()) {
        begin();
      }
      return item;
    }

    @Override
    public void close() throws IOException {
      capture.interrupt();
      try {
        capture.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      try (scratch) {
        base.close();
      }
    }
  }
}
