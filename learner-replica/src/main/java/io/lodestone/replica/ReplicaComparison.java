package io.lodestone.replica;

import com.google.protobuf.ByteString;
import io.lodestone.client.EtcdConnection;
import io.lodestone.compare.ClusterComparison;
import io.lodestone.compare.ComparisonResult;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Compares a replica with its source at one revision, and names the keys that differ. Confined to
 * one thread.
 *
 * @deprecated Use {@link ClusterComparison#ofReplica} and {@link ClusterComparison#newestKeys}.
 */
@Deprecated
public final class ReplicaComparison {

  private final EtcdConnection source;
  private final EtcdConnection replica;
  private final Path workDirectory;

  /**
   * @param source each of its endpoints is compared
   * @param replica only its first endpoint is compared; the caller closes both connections
   * @param workDirectory an empty directory, with free space for both keyspaces
   */
  public ReplicaComparison(EtcdConnection source, EtcdConnection replica, Path workDirectory) {
    this.source = source;
    this.replica = replica;
    this.workDirectory = workDirectory;
  }

  /** The comparison that decided the outcome. */
  public enum Proof {
    HASH_KV,
    DIGEST
  }

  /**
   * The outcome. Immutable.
   *
   * @param compactRevision the higher one of both sides, -1 for none
   * @param keys the first keys that differ, ascending, at most 20
   * @param apart whether one side is stuck at an earlier revision; its keys may be the same if the
   *     rest was compacted away
   */
  public record Outcome(
      Proof proof, long revision, long compactRevision, List<ByteString> keys, boolean apart) {
    public Outcome {
      keys = List.copyOf(keys);
    }

    public boolean equal() {
      return keys.isEmpty() && !apart;
    }
  }

  /**
   * Compares the replica with each member of the source that was named, at the newest revision that
   * all have. A side that is stuck at an earlier revision differs.
   */
  public Outcome compare() throws IOException, InterruptedException {
    ComparisonResult result =
        ClusterComparison.ofReplica(source, replica, workDirectory).newestKeys();
    return new Outcome(
        result.proof() == ComparisonResult.Proof.HASH_KV ? Proof.HASH_KV : Proof.DIGEST,
        result.lastRevision(),
        result.compactRevision(),
        result.keys(),
        !result.nonKeyDifferences().isEmpty());
  }
}
