package io.lodestone.restore.drill;

import com.google.protobuf.ByteString;
import io.lodestone.client.EtcdConnection;
import io.lodestone.compare.MemberHash;
import io.lodestone.etcdfile.db.CompactedRows;
import io.lodestone.etcdfile.db.EtcdDatabase;
import io.lodestone.etcdfile.db.SnapshotFileSource;
import io.lodestone.etcdfile.member.ClusterSpec;
import io.lodestone.etcdfile.member.MemberDirectorySink;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.mvcc.Engine;
import io.lodestone.mvcc.EngineOptions;
import io.lodestone.mvcc.EngineView;
import io.lodestone.mvcc.stream.EngineSink;
import io.lodestone.repository.notes.SourceHash;
import io.lodestone.restore.StreamTransfer;
import io.lodestone.restore.TransferReport;
import io.lodestone.restore.drill.DrillReport.CapturedHash;
import io.lodestone.restore.drill.DrillReport.SourceAnswer;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionSink;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StoreImportOptions;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.AuthState;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.StreamItem.LeaseGone;
import io.lodestone.revisions.StreamItem.LeaseState;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamItem.RoleState;
import io.lodestone.revisions.StreamItem.UserState;
import io.lodestone.revisions.digest.Differences;
import io.lodestone.revisions.digest.HashKv;
import io.lodestone.revisions.digest.LiveKeysDigest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * Tests whether a stream of revisions can be restored. Restores it twice: into a temporary store,
 * and into a temporary data directory of an etcd member. Compares the two with each other and with
 * the stream. If the source has reported a hash when the revision was backed up, or if the source
 * is still running, compares them with the source as well. Checks the {@link Invariants}, and can
 * have stock etcd run on the result. Used once.
 */
public final class Drill {
  private static final int MOST_KEYS = 20;
  private static final String MEMBER = "drill";

  /**
   * Cache size of the temporary store, which shares the memory of the program that runs the drill.
   */
  private static final long CACHE_BYTES = 16 << 20;

  private static final EngineOptions SCRATCH =
      new EngineOptions(EngineOptions.DEFAULT.minLeaseTtl(), 0, 0, 10, CACHE_BYTES);

  private final Path directory;
  private final Optional<SourceHash> captured;
  private final Optional<EtcdConnection> source;
  private final LongConsumer progress;
  private Optional<EtcdWitness> witness = Optional.empty();
  private Optional<LiveKeysDigest> sourceKeys = Optional.empty();
  private long databaseBytes;

  /**
   * @param directory an empty directory with free space for two copies; the caller deletes its
   *     content
   * @param captured the source's hash for the revision that will be restored, or for an earlier one
   * @param source the running source, whose first endpoint is called for its HashKV at the restored
   *     revision
   * @param progress called regularly with the number of rows restored
   */
  public Drill(
      Path directory,
      Optional<SourceHash> captured,
      Optional<EtcdConnection> source,
      LongConsumer progress) {
    this.directory = directory;
    this.captured = captured;
    this.source = source;
    this.progress = progress;
  }

  /** Also starts this etcd program on the result. Fails with a hint if it is none. */
  void useEtcd(Path program, RestoredEtcdCheck further) throws IOException, InterruptedException {
    witness = Optional.of(new EtcdWitness(program, further));
  }

  /** Also compares the result with the source's keys at the revision that will be restored. */
  void expectKeys(LiveKeysDigest ofSource) {
    sourceKeys = Optional.of(ofSource);
  }

  /** Reads {@code stream} to its end; the caller closes it. */
  public DrillReport run(RevisionStream stream) throws IOException, InterruptedException {
    Path store = directory.resolve("store");
    Path member = directory.resolve(MEMBER);
    ClusterSpec cluster =
        ClusterSpec.of(List.of(new MemberSpec(MEMBER, List.of("http://127.0.0.1:2380"))));
    NonKeyStateSummary told = new NonKeyStateSummary();
    TransferReport transfer;
    try (EngineSink first = EngineSink.forHashing(store, CACHE_BYTES);
        MemberDirectorySink second =
            new MemberDirectorySink(cluster, Map.of(MEMBER, member), StoreImportOptions.EXACT)) {
      transfer =
          new StreamTransfer(progress)
              .run(
                  witness.map(etcd -> etcd.addLogin(stream)).orElse(stream),
                  new TeeSink(told, first, second));
    }
    Path database = member.resolve("member").resolve("snap").resolve("db");
    databaseBytes = bytesAfterCompaction(database, transfer.compactRevision());
    try (Engine engine = Engine.open(store, SCRATCH);
        EngineView view = engine.view()) {
      DrillReport report =
          compare(transfer, view, database, told).withViolations(Invariants.ofLeases(view));
      return witness.isPresent()
          ? report.withViolations(witness.get().examine(MEMBER, member, view))
          : report;
    }
  }

  /** A drill keeps the compacted rows for its hashes, but a restore leaves them out. */
  private long bytesAfterCompaction(Path database, long compactRevision) throws IOException {
    if (compactRevision < 0) {
      return Files.size(database);
    }
    try (EtcdDatabase member = EtcdDatabase.open(database)) {
      return CompactedRows.find(member.rows(), compactRevision, directory)
          .remainingBytes(Files.size(database));
    }
  }

  /** Returns the size of the database that a restore of the drilled point writes. */
  long databaseBytes() {
    return databaseBytes;
  }

  private DrillReport compare(
      TransferReport transfer, EngineView view, Path database, NonKeyStateSummary told)
      throws IOException, InterruptedException {
    long revision = transfer.revision();
    long compacted = transfer.compactRevision();
    try (EtcdDatabase member = EtcdDatabase.open(database)) {
      HashKv hash = HashKv.of(view.rows(), compacted, revision);
      HashKv memberHash = HashKv.of(member.rows(), compacted, revision);
      List<ByteString> differing =
          new Differences(view.rows(), member.rows(), compacted, revision).keys(MOST_KEYS);
      Optional<SourceAnswer> answer =
          source.isPresent() ? Optional.of(ask(source.get(), view, revision)) : Optional.empty();
      List<String> keyViolations =
          sourceKeys.isPresent() ? compareKeys(sourceKeys.get(), member) : List.of();
      return new DrillReport(
              transfer,
              hash,
              memberHash,
              differing,
              sideStateOf(database).isEqualTo(told),
              captured.isPresent()
                  ? Optional.of(compare(captured.get(), member))
                  : Optional.empty(),
              answer,
              Invariants.ofRevisions(member.rows(), revision),
              witness.map(EtcdWitness::version),
              sourceKeys.isPresent() && keyViolations.isEmpty())
          .withViolations(keyViolations);
    }
  }

  private static List<String> compareKeys(LiveKeysDigest ofSource, EtcdDatabase member)
      throws IOException {
    LiveKeysDigest restored = LiveKeysDigest.of(member.rows(), ofSource.revision());
    return restored.equals(ofSource)
        ? List.of()
        : List.of(
            "the restored keys or values differ from the source's at revision "
                + ofSource.revision()
                + " (keys restored: "
                + restored.keys()
                + ", in the source: "
                + ofSource.keys()
                + ")");
  }

  /** Hashes the member's rows, since the store has already carried out later compactions. */
  private static CapturedHash compare(SourceHash said, EtcdDatabase member) throws IOException {
    return new CapturedHash(said, said.hashOf(member.rows()));
  }

  /**
   * Requests the source's hash. If the source has compacted further since, both hashes are computed
   * as after its last compaction.
   */
  static SourceAnswer ask(EtcdConnection source, EngineView view, long revision)
      throws IOException {
    Optional<HashKv> hash = MemberHash.ask(source, source.endpoints().get(0), revision);
    return new SourceAnswer(
        hash,
        hash.isEmpty() ? Optional.empty() : Optional.of(HashKv.like(hash.get(), view.rows())));
  }

  private static NonKeyStateSummary sideStateOf(Path database)
      throws IOException, InterruptedException {
    NonKeyStateSummary found = new NonKeyStateSummary();
    try (RevisionStream rows = new SnapshotFileSource(database).openAtBase(Reason.INITIAL)) {
      // In a database, all side state comes before the first record.
      for (StreamItem item = rows.next();
          !(item instanceof End || item instanceof RevisionRecord);
          item = rows.next()) {
        found.accept(item);
      }
    }
    return found;
  }

  /** Gives every item to a summary and to two sinks, which the caller closes. */
  private record TeeSink(NonKeyStateSummary summary, RevisionSink first, RevisionSink second)
      implements RevisionSink {
    @Override
    public void accept(StreamItem item) throws IOException, InterruptedException {
      summary.accept(item);
      first.accept(item);
      second.accept(item);
    }

    @Override
    public long commit() throws IOException, InterruptedException {
      long revision = first.commit();
      long other = second.commit();
      if (revision != other) {
        throw new IllegalStateException("one sink stands at " + revision + ", one at " + other);
      }
      return revision;
    }

    @Override
    public void close() {}
  }

  /**
   * Collects the state besides keys that a restore has to keep, so that two streams can be
   * compared: leases with their granted TTLs, users, roles, and whether authentication is on.
   */
  private static final class NonKeyStateSummary {
    private final Map<Long, Long> leases = new HashMap<>();
    private final Map<ByteString, ByteString> users = new HashMap<>();
    private final Map<ByteString, ByteString> roles = new HashMap<>();
    private Optional<AuthState> auth = Optional.empty();

    void accept(StreamItem item) {
      if (item instanceof LeaseState lease) {
        leases.put(lease.id().value(), lease.grantedTtlSeconds());
      } else if (item instanceof LeaseGone gone) {
        leases.remove(gone.id().value());
      } else if (item instanceof UserState user) {
        users.put(user.user().getName(), user.user().toByteString());
      } else if (item instanceof RoleState role) {
        roles.put(role.role().getName(), role.role().toByteString());
      } else if (item instanceof AuthState state) {
        auth = Optional.of(state);
      } else if (item instanceof BaseStart) {
        leases.clear();
        users.clear();
        roles.clear();
        auth = Optional.empty();
      }
    }

    boolean isEqualTo(NonKeyStateSummary other) {
      return leases.equals(other.leases)
          && users.equals(other.users)
          && roles.equals(other.roles)
          && auth.equals(other.auth);
    }
  }
}
