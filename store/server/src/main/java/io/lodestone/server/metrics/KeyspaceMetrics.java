package io.lodestone.server.metrics;

import io.lodestone.api.etcdserverpb.DeleteRangeRequest;
import io.lodestone.api.etcdserverpb.InternalRaftRequest;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.RequestOp;
import io.lodestone.api.etcdserverpb.ResponseOp;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.api.etcdserverpb.TxnResponse;
import io.lodestone.mvcc.log.ApplyResult;
import io.lodestone.mvcc.log.ChangeCounts;
import io.lodestone.ports.metrics.MetricList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/** Counts reads and writes of keys. Thread-safe. */
public final class KeyspaceMetrics {
  /** Requests that take longer count as slow. This is etcd's default. */
  private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final LongAdder ranges = new LongAdder();
  private final LongAdder puts = new LongAdder();
  private final LongAdder deletes = new LongAdder();
  private final LongAdder transactions = new LongAdder();
  private final LongAdder putBytes = new LongAdder();
  private final LongAdder slow = new LongAdder();
  private final LongAdder failedReadIndexes = new LongAdder();
  private final LongAdder slowReadIndexes = new LongAdder();

  KeyspaceMetrics(MetricList metrics) {
    metrics.counter("etcd_mvcc_range_total", "Reads.", ranges::sum);
    metrics.counter("etcd_debugging_mvcc_range_total", "Reads.", ranges::sum);
    metrics.counter("etcd_mvcc_put_total", "Puts.", puts::sum);
    metrics.counter("etcd_mvcc_delete_total", "Deletes.", deletes::sum);
    metrics.counter(
        "etcd_mvcc_txn_total", "Transactions of several operations.", transactions::sum);
    metrics.gauge(
        "etcd_debugging_mvcc_total_put_size_in_bytes", "Keys and values put.", putBytes::sum);
    metrics.counter(
        "etcd_server_slow_apply_total", "Requests that took more than 100 ms.", slow::sum);
    metrics.counter(
        "etcd_server_read_indexes_failed_total",
        "Reads that could not learn up to where to read.",
        failedReadIndexes::sum);
    metrics.counter(
        "etcd_server_slow_read_indexes_total",
        "Reads that waited in vain to learn up to where to read.",
        slowReadIndexes::sum);
  }

  void applied(InternalRaftRequest request, ApplyResult applied, ChangeCounts counts, long nanos) {
    add(OperationCounts.of(request, applied, counts));
    putBytes.add(counts.putBytes());
    took(nanos);
  }

  /** Counts a range that was read, or refused, outside of the log. */
  public void ranged() {
    ranges.increment();
  }

  /**
   * Counts the operations of a transaction that cannot write, and that was performed outside of the
   * log.
   */
  public void transacted(TxnRequest request, TxnResponse response) {
    add(OperationCounts.ofReading(request, response));
  }

  /** Records how long a request took from its beginning to its response. */
  public void took(long nanos) {
    if (nanos > SLOW_NANOS) {
      slow.increment();
    }
  }

  /** Counts a read that could not learn up to which index it has to read. */
  public void readIndexFailed() {
    failedReadIndexes.increment();
  }

  /** Counts a read that waited for this index until its time was up. */
  public void readIndexSlow() {
    slowReadIndexes.increment();
  }

  private void add(OperationCounts operations) {
    ranges.add(operations.ranges());
    puts.add(operations.puts());
    deletes.add(operations.deletes());
    transactions.add(operations.transactions());
  }

  /**
   * Counts the operations of a request as etcd does. A delete is one operation, however many keys
   * it deletes. A returned previous value counts as a read, and so does each comparison of a
   * transaction. There is one difference: if a comparison fails, etcd does not count those after
   * it, but this class does. Immutable.
   *
   * @param transactions 1 if the request has more than one operation, otherwise 0. If a transaction
   *     may write, its comparisons are counted apart from its other operations. Each of these two
   *     groups counts as 1 if it has more than one operation, so the number can be 2
   */
  private record OperationCounts(long ranges, long puts, long deletes, long transactions) {
    static final OperationCounts NONE = new OperationCounts(0, 0, 0, 0);

    private static OperationCounts together(long ranges, long puts, long deletes) {
      return new OperationCounts(ranges, puts, deletes, ranges + puts + deletes > 1 ? 1 : 0);
    }

    /** The operations of an entry of the log; none if it was refused. */
    static OperationCounts of(
        InternalRaftRequest request, ApplyResult applied, ChangeCounts counts) {
      if (applied.response().isEmpty()) {
        return NONE;
      }
      if (request.hasPut()) {
        return together(reads(request.getPut()), 1, 0);
      }
      if (request.hasDeleteRange()) {
        return together(reads(request.getDeleteRange()), 0, 1);
      }
      if (request.hasRange() || request.hasCompaction()) {
        return together(1, 0, 0);
      }
      if (request.hasLeaseRevoke()) {
        return together(0, 0, counts.deletions());
      }
      Optional<TxnResponse> response = applied.response().map(OperationCounts::asTxn);
      return request.hasTxn() && response.isPresent() ? of(request.getTxn(), response.get()) : NONE;
    }

    private static TxnResponse asTxn(Object response) {
      return response instanceof TxnResponse txn ? txn : TxnResponse.getDefaultInstance();
    }

    /** The operations of a transaction that cannot write. */
    static OperationCounts ofReading(TxnRequest request, TxnResponse response) {
      return together(request.getCompareCount() + branch(request, response).size(), 0, 0);
    }

    private static OperationCounts of(TxnRequest request, TxnResponse response) {
      Count count = new Count();
      count.add(request, response);
      return together(count.checks, 0, 0).plus(together(count.ranges, count.puts, count.deletes));
    }

    private OperationCounts plus(OperationCounts other) {
      return new OperationCounts(
          ranges + other.ranges,
          puts + other.puts,
          deletes + other.deletes,
          transactions + other.transactions);
    }

    private static List<RequestOp> branch(TxnRequest request, TxnResponse response) {
      return response.getSucceeded() ? request.getSuccessList() : request.getFailureList();
    }

    private static long reads(PutRequest put) {
      return put.getPrevKv() || needsKey(put) ? 1 : 0;
    }

    private static boolean needsKey(PutRequest put) {
      return put.getIgnoreValue() || put.getIgnoreLease();
    }

    private static long reads(DeleteRangeRequest delete) {
      return delete.getPrevKv() ? 1 : 0;
    }

    /** Adds up one transaction and those within it. Confined to one call. */
    private static final class Count {
      private long checks;
      private long ranges;
      private long puts;
      private long deletes;

      private void add(TxnRequest request, TxnResponse response) {
        checks += request.getCompareCount();
        List<RequestOp> operations = branch(request, response);
        for (int i = 0; i < operations.size(); i++) {
          add(operations.get(i), response.getResponses(i));
        }
      }

      private void add(RequestOp operation, ResponseOp response) {
        switch (operation.getRequestCase()) {
          case REQUEST_RANGE -> ranges++;
          case REQUEST_PUT -> {
            puts++;
            ranges += reads(operation.getRequestPut());
            checks += needsKey(operation.getRequestPut()) ? 1 : 0;
          }
          case REQUEST_DELETE_RANGE -> {
            deletes++;
            ranges += reads(operation.getRequestDeleteRange());
          }
          case REQUEST_TXN -> add(operation.getRequestTxn(), response.getResponseTxn());
          case REQUEST_NOT_SET -> {
            // Nothing was done.
          }
        }
      }
    }
  }
}
