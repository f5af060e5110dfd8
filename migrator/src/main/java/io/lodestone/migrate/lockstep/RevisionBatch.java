package io.lodestone.migrate.lockstep;

import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.RequestOp;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.api.etcdserverpb.TxnResponse;
import io.lodestone.revisions.RevisionRecord;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Builds concurrent requests that write several small, consecutive revisions to the destination
 * cluster. A server handles concurrent requests in any order, but it must make the revisions in the
 * right order. So a request is not bound to one revision. It makes the first revision that is still
 * missing when it arrives:
 *
 * <pre>{@code
 * if      revision 5 is not made, make 5      5 was not known to be made when this was sent
 * else if revision 6 is not made, make 6      what it makes if no request overtakes another
 * else if revision 7 is not made, make 7      what it makes if a later request was faster
 * }</pre>
 *
 * <p>A request finds out whether a revision is made by the guard of {@link RevisionTxn}. The
 * revision is not made yet if a key that it puts has a lower mod revision, or if a key that it
 * deletes is still there. If a later revision put the deleted key again, the deletion would look as
 * if it were not made. So a key that is deleted in a batch is changed nowhere else in it.
 *
 * <p>If many other requests overtake a request, they may have made all revisions that it names. It
 * then makes nothing, and another request is sent for the revision that is still missing.
 *
 * <p>The size limits bound the memory that the requests take in the destination's Raft log, since
 * its members hold many thousand entries in memory. Confined to one thread.
 */
final class RevisionBatch {
  /**
   * How many further revisions a request can make if others overtake it. With fewer, requests come
   * too late more often; with more, they cost more than they save.
   */
  private static final int FOR_BEING_OVERTAKEN = 3;

  /** The most bytes of values in one request. */
  private static final int MOST_BYTES = 4096;

  /** Compares and operations of all levels count together against etcd's limit of 128. */
  private static final int MOST_OPERATIONS = 64;

  private final List<Link> links = new ArrayList<>();
  private final Set<ByteString> changed = new HashSet<>();
  private final Set<ByteString> deleted = new HashSet<>();

  /** One revision, all of whose keys differ. */
  private record Link(long revision, TxnRequest txn, int bytes, int operations) {
    static Link of(long revision, List<RevisionRecord> records) {
      return new Link(
          revision,
          RevisionTxn.of(revision, records, records.stream().map(TxnOperation::of).toList()),
          records.stream().mapToInt(record -> record.value().size()).sum(),
          records.size());
    }

    boolean isSmall() {
      return 2 * bytes <= MOST_BYTES;
    }
  }

  /** Makes one of the revisions from {@code from} to {@code to}, both included. */
  record Request(long from, long to, TxnRequest txn) {

    /** The revision that the request has made; empty if it came too late. */
    OptionalLong made(TxnResponse answer) {
      TxnResponse level = answer;
      long revision = from;
      while (!level.getSucceeded() && revision < to) {
        level = level.getResponses(0).getResponseTxn();
        revision++;
      }
      return level.getSucceeded() ? OptionalLong.of(revision) : OptionalLong.empty();
    }
  }

  /**
   * Adds the next revision; returns false, and does not add it, if it cannot be combined with the
   * others.
   */
  boolean add(long revision, List<RevisionRecord> records) {
    if (2 * records.size() > MOST_OPERATIONS) {
      return false;
    }
    Link link = Link.of(revision, records);
    boolean follows = links.isEmpty() || revision == from() + links.size();
    if (!follows || !link.isSmall() || isEntangled(records)) {
      return false;
    }
    for (RevisionRecord record : records) {
      changed.add(record.key());
      if (record.tombstone()) {
        deleted.add(record.key());
      }
    }
    links.add(link);
    return true;
  }

  private boolean isEntangled(List<RevisionRecord> records) {
    Set<ByteString> own = new HashSet<>();
    for (RevisionRecord record : records) {
      Set<ByteString> others = record.tombstone() ? changed : deleted;
      if (!own.add(record.key()) || others.contains(record.key())) {
        return true;
      }
    }
    return false;
  }

  int size() {
    return links.size();
  }

  long from() {
    return links.get(0).revision();
  }

  private Link link(long revision) {
    return links.get((int) (revision - from()));
  }

  /** A request that makes only {@code revision}, which is one of this batch. */
  TxnRequest only(long revision) {
    return link(revision).txn();
  }

  /**
   * A request that makes one of the revisions from {@code missing} to {@code own}, or one of the
   * next few; empty if that would be too large.
   *
   * @param missing the first revision that is not known to be made
   */
  Optional<Request> request(long missing, long own) {
    int bytes = 0;
    int operations = 0;
    long end = missing;
    long wanted = Math.min(from() + links.size(), own + 1 + FOR_BEING_OVERTAKEN);
    while (end < wanted) {
      bytes += link(end).bytes();
      operations += link(end).operations();
      if (bytes > MOST_BYTES || operations > MOST_OPERATIONS) {
        break;
      }
      end++;
    }
    return end > own
        ? Optional.of(new Request(missing, end - 1, chain(missing, end - 1)))
        : Optional.empty();
  }

  private TxnRequest chain(long first, long last) {
    TxnRequest chain = link(last).txn();
    for (long revision = last - 1; revision >= first; revision--) {
      chain =
          link(revision).txn().toBuilder()
              .addFailure(RequestOp.newBuilder().setRequestTxn(chain))
              .build();
    }
    return chain;
  }
}
