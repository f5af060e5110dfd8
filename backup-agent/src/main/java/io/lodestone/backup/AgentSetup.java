package io.lodestone.backup;

import com.google.protobuf.ByteString;
import io.lodestone.api.LeaseId;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.notes.ConfiguredCluster;
import io.lodestone.repository.owner.Ownership;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.repository.write.TakeoverTimeout;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.repository.write.WriterSilence;
import io.lodestone.revisions.RevisionSource;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem.Reason;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** All that a {@link BackupAgent} is told before it runs. Immutable. */
@NullMarked
record AgentSetup(
    Source source, Owner owner, Target target, Duties duties, AgentListener listener) {

  Ownership ownership() {
    return new Ownership(target.repository(), owner.cluster(), source.connection()::range);
  }

  /**
   * Where the data come from.
   *
   * @param prefix of all keys that {@code changes} describes; empty for a complete cluster
   * @param snapshots takes bases while the log continues; empty if they interrupt the log
   * @param overlapped stores the first snapshot of a one-shot run while that is downloading
   * @param ofMembers reads only some members; empty if diverged ones cannot be avoided
   * @param ignoredLease left out of all these
   */
  record Source(
      EtcdConnection connection,
      Optional<ByteString> prefix,
      RevisionSource changes,
      Optional<RevisionSource> snapshots,
      Optional<SnapshotOpener> overlapped,
      Optional<Function<EtcdConnection, RevisionSource>> ofMembers,
      Optional<LeaseId> ignoredLease) {}

  /** Opens a snapshot that may give its first rows to the writer directly. */
  interface SnapshotOpener {
    RevisionStream open(
        EtcdConnection members, Reason reason, RepositoryWriter writer, BackupProgress progress)
        throws IOException, InterruptedException;
  }

  /**
   * The cluster as the repository records it.
   *
   * @param confirmed whether a person has said that the backup with its id is its own
   */
  record Owner(Optional<String> name, List<Endpoint> endpoints, boolean confirmed) {
    Owner {
      endpoints = List.copyOf(endpoints);
    }

    ConfiguredCluster cluster() {
      return ConfiguredCluster.here(name, endpoints);
    }
  }

  /** Where the data go, and how they are written. */
  record Target(
      Repository repository,
      WriterIdentity holder,
      TakeoverTimeout takeover,
      WriterSilence silence,
      FlushPolicy flush,
      WriterSettings writing,
      double baseBytesPerSecond) {}

  /**
   * What the agent does besides storing changes.
   *
   * @param comparisonDirectory for comparing each snapshot with the backup before it; empty to
   *     compare none
   * @param servesRequests whether it takes the bases that other processes ask for
   * @param spoolsDuringOutages whether it waits out every failure of the store once it writes
   * @param backlog keeps waiting changes across restarts; empty to keep none
   */
  record Duties(
      Optional<Path> comparisonDirectory,
      boolean servesRequests,
      boolean spoolsDuringOutages,
      Optional<Backlog> backlog) {
    static final Duties NONE = new Duties(Optional.empty(), false, false, Optional.empty());
  }
}
