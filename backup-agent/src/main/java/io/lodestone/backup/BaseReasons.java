package io.lodestone.backup;

import com.google.protobuf.ByteString;
import io.lodestone.api.FailureText;
import io.lodestone.api.KeyRange;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.DivergenceProbe;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.UnavailableException;
import io.lodestone.client.UserGrants;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.lookup.SelectedRows;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.StreamItem.LeaseState;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamItem.SideState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares a cluster with the end of its backup, to find out whether a base is needed, and why.
 * Immutable.
 *
 * @param prefix the prefix of all keys that are backed up; empty for a complete cluster
 */
record BaseReasons(EtcdConnection connection, Repository repository, Optional<ByteString> prefix) {

  private static final Logger LOG = LoggerFactory.getLogger(BaseReasons.class);

  /** The cluster's newest revision. */
  long head() {
    return prefix.isEmpty()
        ? connection.revision()
        : connection.revision(KeyRange.prefix(prefix.get()));
  }

  /** Why a log that ends at {@code revision} needs a base first; empty if changes can follow. */
  Optional<Reason> toBeginWith(StopCondition stopCondition, Lineage lineage, long revision)
      throws IOException, InterruptedException {
    if (stopCondition == StopCondition.BASE) {
      return Optional.of(ofRequested(lineage, revision));
    }
    if (hasDiverged(lineage, revision)) {
      return Optional.of(Reason.DIVERGED);
    }
    return haveUsersChanged(lineage) ? Optional.of(Reason.AUTH_CHANGED) : Optional.empty();
  }

  /** Whether the cluster's users and roles differ from those of the newest base. */
  boolean haveUsersChanged(Lineage lineage) throws IOException, InterruptedException {
    return prefix.isEmpty()
        && !connection.isKine()
        && UserGrants.haveChanged(connection, sideStateOfBase(lineage));
  }

  /** A base of a cluster that has gone back meanwhile has to begin a new timeline. */
  Reason ofRequested(Lineage lineage, long revision) {
    try {
      return hasDiverged(lineage, revision) ? Reason.DIVERGED : Reason.REQUESTED;
    } catch (LodestoneException e) {
      if (!UnavailableException.isAbsence(e)) {
        throw e;
      }
      // A cluster without a majority answers no read, but still gives a snapshot.
      LOG.atWarn()
          .addKeyValue("reason", FailureText.reason(e))
          .log("cannot compare the log's last change with the cluster");
      return Reason.REQUESTED;
    }
  }

  /** The log's last change may be a diverged member's, so only the revision shows a new history. */
  Reason ofRepair(long revision) {
    return head() < revision ? Reason.DIVERGED : Reason.REQUESTED;
  }

  /** Whether the cluster has not made the last change that the backup has. */
  private boolean hasDiverged(Lineage lineage, long revision) {
    if (head() < revision) {
      return true;
    }
    if (prefix.isPresent() || revision == 0) {
      return false;
    }
    return lastChange(repository, lineage, revision)
        .filter(new DivergenceProbe(connection)::contradicts)
        .isPresent();
  }

  /** The last row of a revision in the log; empty if it cannot be read. */
  static Optional<RevisionRecord> lastChange(
      Repository repository, Lineage lineage, long revision) {
    try {
      return SelectedRows.lastChange(repository.log(lineage), revision);
    } catch (IOException | LodestoneException e) {
      // A damaged log must not keep the agent from taking the base that heals it.
      LOG.atWarn()
          .addKeyValue("reason", FailureText.reason(e))
          .log("cannot compare the log's last change with the cluster");
      return Optional.empty();
    }
  }

  /**
   * Reads users and roles from the base. They were still the same when the last agent ended, since
   * an agent takes a new base after each change of them.
   */
  private List<SideState> sideStateOfBase(Lineage lineage)
      throws IOException, InterruptedException {
    List<SideState> known = new ArrayList<>();
    try (RevisionStream base =
        new RepositorySource(repository, lineage).withoutDetours().openSideState()) {
      for (StreamItem item = base.next(); !(item instanceof End); item = base.next()) {
        if (item instanceof SideState state && !(state instanceof LeaseState)) {
          known.add(state);
        }
      }
    }
    return known;
  }
}
