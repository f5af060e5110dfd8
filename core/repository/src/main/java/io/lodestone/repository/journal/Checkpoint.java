package io.lodestone.repository.journal;

import com.google.common.collect.Iterables;
import io.lodestone.api.LeaseId;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.repository.point.ResumePosition;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.LeaseGone;
import io.lodestone.revisions.StreamItem.LeaseState;
import io.lodestone.revisions.StreamItem.MemberState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/** What is needed to continue a stream of changes after the items so far. Not thread-safe. */
@NullMarked
public final class Checkpoint {
  private final List<String> endpoints;
  private final Set<LeaseId> leases = new TreeSet<>();
  private Complete mark = new Complete(0, Instant.EPOCH);
  private Optional<RevisionRecord> lastChange = Optional.empty();
  private Optional<RevisionRecord> lastOfOpenRevision = Optional.empty();

  private Checkpoint(List<String> endpoints) {
    this.endpoints = List.copyOf(endpoints);
  }

  /**
   * The start of a stream that reads these endpoints, which print as URLs, and begins with a base.
   */
  public static Checkpoint beforeBase(List<?> members) {
    return new Checkpoint(members.stream().map(String::valueOf).toList());
  }

  /** The start of a stream that reads these endpoints, which print as URLs, and continues a log. */
  public static Checkpoint after(
      List<?> members, ResumePosition.End end, Optional<RevisionRecord> lastChange) {
    Checkpoint start = beforeBase(members);
    start.trackLeases(end.leases().keySet());
    start.lastChange = lastChange;
    start.mark = new Complete(end.revision(), end.at());
    return start;
  }

  /** Reads the result of {@link #toItems}. */
  static Checkpoint fromItems(List<StreamItem> items) {
    if (items.isEmpty()
        || !(items.get(0) instanceof MemberState read)
        || !(Iterables.getLast(items) instanceof Complete)) {
      throw JournalFile.damaged("a file does not begin with a checkpoint");
    }
    Checkpoint checkpoint = new Checkpoint(read.member().getClientURLsList());
    items.forEach(checkpoint::advance);
    return checkpoint;
  }

  List<StreamItem> toItems() {
    List<StreamItem> items = new ArrayList<>();
    items.add(new MemberState(Member.newBuilder().addAllClientURLs(endpoints).build()));
    leases.forEach(id -> items.add(new LeaseState(id, 0, 0)));
    lastChange().ifPresent(items::add);
    items.add(mark);
    return items;
  }

  /** A checkpoint of the same members, for a base that replaces all state. */
  Checkpoint emptied() {
    return new Checkpoint(endpoints);
  }

  void advance(StreamItem item) {
    if (item instanceof RevisionRecord row) {
      lastOfOpenRevision = Optional.of(row);
    } else if (item instanceof Complete complete) {
      mark = complete;
      lastChange = lastOfOpenRevision.isPresent() ? lastOfOpenRevision : lastChange;
      discardOpenRevision();
    } else if (item instanceof LeaseState lease) {
      leases.add(lease.id());
    } else if (item instanceof LeaseGone gone) {
      leases.remove(gone.id());
    }
  }

  boolean isWithinRevision() {
    return lastOfOpenRevision.isPresent();
  }

  void discardOpenRevision() {
    lastOfOpenRevision = Optional.empty();
  }

  void trackLeases(Collection<LeaseId> more) {
    leases.addAll(more);
  }

  /** Whether the stream could read this member. It avoids those whose data differ. */
  public boolean trusts(String endpoint) {
    return endpoints.contains(endpoint);
  }

  public Set<LeaseId> leases() {
    return Set.copyOf(leases);
  }

  public Complete mark() {
    return mark;
  }

  /** Identifies the history. The row by which a restore has raised the revision has no key. */
  public Optional<RevisionRecord> lastChange() {
    return lastChange.filter(row -> !row.key().isEmpty());
  }
}
