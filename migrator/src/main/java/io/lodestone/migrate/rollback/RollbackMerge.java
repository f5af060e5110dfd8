package io.lodestone.migrate.rollback;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.LeaseId;
import io.lodestone.api.etcdserverpb.Compare;
import io.lodestone.api.etcdserverpb.DeleteRangeRequest;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RequestOp;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.RetryingCalls;
import io.lodestone.compare.KeyPages;
import io.lodestone.migrate.MergeReport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Copies the destination's changes since the cutover back to the source, key by key. A rollback
 * needs this if clients have written to the source since the cutover. Such a source cannot replay
 * the destination's revisions, so the changes get new revisions there.
 *
 * <p>Both clusters were equal at the cutover's last revision. If a key has a later modify revision
 * in one cluster, that cluster has changed the key since. The source then gets these values:
 *
 * <pre>{@code
 * changed since the cutover by         value at the source after the merge
 * the destination only                 the destination's value; a key deleted there is deleted
 * the source only                      the source's value
 * both, to different values            the destination's value; the source's is saved in a file
 * both; the destination deleted it     the source's value
 * }</pre>
 *
 * <p>May be repeated after a failure. The destination must refuse writes, and the source must
 * accept them. Confined to one thread.
 */
final class RollbackMerge {
  private static final Comparator<ByteString> ORDER =
      ByteString.unsignedLexicographicalComparator();

  private final EtcdConnection source;
  private final EtcdConnection destination;
  private final RetryingCalls calls;
  private final long last;
  private final Path overwrittenFile;
  private final Set<LeaseId> lostLeases;
  private final List<ByteString> kept = new ArrayList<>();
  private final List<ByteString> overwritten = new ArrayList<>();
  private long puts;
  private long deletes;

  /**
   * @param last the revision at which both sides were equal
   * @param overwrittenFile gets the source's own values that the destination's values replace
   * @param lostLeases those that the source had lost, and has again; their keys are put back
   */
  RollbackMerge(
      EtcdConnection source,
      EtcdConnection destination,
      RetryingCalls calls,
      long last,
      Path overwrittenFile,
      Set<LeaseId> lostLeases) {
    this.lostLeases = lostLeases;
    this.source = source;
    this.destination = destination;
    this.calls = calls;
    this.last = last;
    this.overwrittenFile = overwrittenFile;
  }

  MergeReport run() throws IOException, InterruptedException {
    try (OverwrittenValues saved = OverwrittenValues.open(overwrittenFile)) {
      KeyPages here = KeyPages.atFirstRevision(source, calls, KeyRange.all());
      KeyPages there = KeyPages.atFirstRevision(destination, calls, KeyRange.all());
      Optional<KeyValue> ours = here.next();
      Optional<KeyValue> theirs = there.next();
      while (ours.isPresent() || theirs.isPresent()) {
        int order = order(ours, theirs);
        settle(order <= 0 ? ours : Optional.empty(), order >= 0 ? theirs : Optional.empty(), saved);
        ours = order <= 0 ? here.next() : ours;
        theirs = order >= 0 ? there.next() : theirs;
      }
    }
    return new MergeReport(puts, deletes, kept, overwritten, overwrittenFile);
  }

  private static int order(Optional<KeyValue> left, Optional<KeyValue> right) {
    if (left.isEmpty() || right.isEmpty()) {
      return left.isEmpty() ? 1 : -1;
    }
    return ORDER.compare(left.get().getKey(), right.get().getKey());
  }

  /**
   * Merges one key. If somebody changes it at the source meanwhile, tries again with its new value.
   */
  private void settle(Optional<KeyValue> ours, Optional<KeyValue> theirs, OverwrittenValues saved)
      throws IOException, InterruptedException {
    Optional<KeyValue> found = ours;
    while (!isSettled(found, theirs, saved)) {
      found = read(theirs.or(() -> ours).orElseThrow().getKey());
    }
  }

  private boolean isSettled(
      Optional<KeyValue> ours, Optional<KeyValue> theirs, OverwrittenValues saved)
      throws IOException, InterruptedException {
    boolean oursIsNewer = ours.isPresent() && ours.get().getModRevision() > last;
    boolean theirsIsNewer =
        theirs.isPresent()
            && (theirs.get().getModRevision() > last
                || lostLeases.contains(new LeaseId(theirs.get().getLease())));
    if (ours.isPresent() && theirs.isPresent() && isSame(ours.get(), theirs.get())) {
      return true;
    }
    if (theirsIsNewer) {
      if (oursIsNewer) {
        saved.add(ours.get());
      }
      boolean done = put(theirs.get(), ours);
      if (done && oursIsNewer) {
        overwritten.add(theirs.get().getKey());
      }
      return done;
    }
    if (theirs.isEmpty() && ours.isPresent() && !oursIsNewer) {
      return delete(ours.get());
    }
    theirs.or(() -> ours).ifPresent(changed -> kept.add(changed.getKey()));
    return true;
  }

  private static boolean isSame(KeyValue ours, KeyValue theirs) {
    return ours.getValue().equals(theirs.getValue()) && ours.getLease() == theirs.getLease();
  }

  private boolean put(KeyValue wanted, Optional<KeyValue> found) throws InterruptedException {
    PutRequest.Builder put =
        PutRequest.newBuilder()
            .setKey(wanted.getKey())
            .setValue(wanted.getValue())
            .setLease(wanted.getLease());
    boolean done =
        write(
            wanted.getKey(),
            found.map(KeyValue::getModRevision).orElse(0L),
            RequestOp.newBuilder().setRequestPut(put).build());
    puts += done ? 1 : 0;
    return done;
  }

  private boolean delete(KeyValue found) throws InterruptedException {
    DeleteRangeRequest.Builder delete = DeleteRangeRequest.newBuilder().setKey(found.getKey());
    boolean done =
        write(
            found.getKey(),
            found.getModRevision(),
            RequestOp.newBuilder().setRequestDeleteRange(delete).build());
    deletes += done ? 1 : 0;
    return done;
  }

  /** Changes a key; false if it is not at {@code modRevision} any more. */
  private boolean write(ByteString key, long modRevision, RequestOp operation)
      throws InterruptedException {
    TxnRequest guarded =
        TxnRequest.newBuilder()
            .addCompare(
                Compare.newBuilder()
                    .setKey(key)
                    .setTarget(Compare.CompareTarget.MOD)
                    .setResult(Compare.CompareResult.EQUAL)
                    .setModRevision(modRevision))
            .addSuccess(operation)
            .build();
    return calls.insist(() -> source.read(KVGrpc.getTxnMethod(), guarded)).getSucceeded();
  }

  private Optional<KeyValue> read(ByteString key) throws InterruptedException {
    RangeRequest one = RangeRequest.newBuilder().setKey(key).build();
    return calls.insist(() -> source.read(KVGrpc.getRangeMethod(), one)).getKvsList().stream()
        .findFirst();
  }
}
