package io.lodestone.revisions.leases;

import io.lodestone.api.Revision;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.StreamItem.LeaseGone;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;

/**
 * Passes the stream of an earlier point on, and adds its {@link LeaseEndings} to the end. The keys
 * take one further revision, or several if they are many. Confined to one thread.
 */
public final class LeaseEndingStream implements RevisionStream {
  /** A running etcd takes each revision as one transaction, whose size it limits. */
  private static final int MAX_REVISION_BYTES = 256 << 10;

  private static final int MAX_REVISION_KEYS = 1000;

  /** Looks at what the source has after the point. */
  @FunctionalInterface
  public interface Decision {
    /** Returns empty if the point turns out to be the newest state. The stream closes it. */
    Optional<LeaseEndings> decide(LeaseHolders point) throws IOException, InterruptedException;
  }

  private final RevisionStream source;
  private final Decision decision;
  private final KeyFingerprints allKeys;
  private final LeaseHolders holders;
  private final Queue<StreamItem> appended = new ArrayDeque<>();
  private Complete last = new Complete(0, Instant.EPOCH);
  private boolean sourceEnded;
  private Optional<Writing> writing = Optional.empty();

  private record Writing(LeaseEndings endings, LeaseEndings.Keys keys) {}

  /**
   * @param source has a lease for each leased key, and is closed with this stream
   * @param scratch for temporary files, if there are very many keys
   */
  public LeaseEndingStream(
      RevisionStream source, LeaseRules rules, Decision decision, Path scratch) {
    this.source = source;
    this.decision = decision;
    this.allKeys = new KeyFingerprints(scratch);
    this.holders = new LeaseHolders(scratch, rules, allKeys);
  }

  @Override
  public Optional<StreamItem> poll(Duration maxWait) throws IOException, InterruptedException {
    if (!sourceEnded) {
      Optional<StreamItem> item = source.poll(maxWait);
      if (item.isEmpty()) {
        return item;
      }
      if (!(item.get() instanceof End)) {
        track(item.get());
        return item;
      }
      writing = decision.decide(holders).map(endings -> new Writing(endings, endings.keys()));
      writing.ifPresent(begun -> appended.addAll(begun.endings().standIns()));
      sourceEnded = true;
    }
    if (appended.isEmpty() && writing.isPresent()) {
      appendRevision(writing.get());
    }
    return Optional.of(appended.isEmpty() ? new End() : appended.remove());
  }

  private void track(StreamItem item) throws IOException {
    allKeys.accept(item);
    holders.accept(item);
    if (item instanceof Complete mark) {
      last = mark;
    }
  }

  /** After the last key, also appends the ends of the leases. */
  private void appendRevision(Writing from) throws IOException {
    long revision = last.revision() + 1;
    int count = 0;
    boolean more = true;
    for (long bytes = 0; more && count < MAX_REVISION_KEYS && bytes < MAX_REVISION_BYTES; ) {
      Optional<KeyValue> key = from.keys().next();
      more = key.isPresent();
      if (more) {
        appended.add(put(key.get(), new Revision(revision, count++)));
        bytes += key.get().getSerializedSize();
      }
    }
    if (count > 0) {
      last = new Complete(revision, last.at());
      appended.add(last);
    }
    if (!more) {
      from.endings().ended().forEach(lease -> appended.add(new LeaseGone(lease)));
      endWriting();
    }
  }

  private void endWriting() throws IOException {
    if (writing.isPresent()) {
      writing.get().endings().close();
      writing = Optional.empty();
    }
  }

  /** Returns the row that etcd would write for a put of this key. */
  private static RevisionRecord put(KeyValue key, Revision revision) {
    return RevisionRecord.put(
        revision,
        key.toBuilder()
            .setCreateRevision(key.getVersion() == 0 ? revision.main() : key.getCreateRevision())
            .setModRevision(revision.main())
            .setVersion(key.getVersion() + 1)
            .build());
  }

  @Override
  public void close() throws IOException {
    try (allKeys;
        holders;
        source) {
      endWriting();
    }
  }
}
