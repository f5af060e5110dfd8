package io.lodestone.repository.owner;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.notes.ConfiguredCluster;
import io.lodestone.repository.notes.LineageNotes;
import io.lodestone.repository.notes.LineageOwner;
import io.lodestone.repository.notes.MemberList;
import io.lodestone.repository.notes.OptionalWrites;
import io.lodestone.repository.notes.Origins;
import io.lodestone.repository.notes.OwnerRecords;
import io.lodestone.repository.owner.HistoryProbe.Result;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether the lineage with a running cluster's id is that cluster's backup.
 *
 * <p>A cluster with a recorded name and endpoint is the owner whatever its data are: if they
 * differ, it has lost them, and the verdict says so. Any other cluster has to have the lineage's
 * history. That admits a second agent and a renamed or moved cluster. Thread-safe.
 */
@NullMarked
public final class Ownership {
  private static final Logger LOG = LoggerFactory.getLogger(Ownership.class);

  private final Repository repository;
  private final Origins origins;
  private final OwnerRecords records;
  private final ConfiguredCluster cluster;
  private final Function<RangeRequest, RangeResponse> reads;

  /**
   * @param reads sends a range request to the cluster
   */
  public Ownership(
      Repository repository,
      ConfiguredCluster cluster,
      Function<RangeRequest, RangeResponse> reads) {
    this.repository = repository;
    this.origins = repository.origins();
    this.records = new OwnerRecords(origins);
    this.cluster = cluster;
    this.reads = reads;
  }

  /**
   * The newest timeline of the cluster. Fails if that belongs to another cluster with the same id.
   */
  public Optional<Lineage> newest(long clusterId) throws IOException {
    Optional<Lineage> newest = repository.newest(clusterId);
    if (newest.isPresent()) {
      requireOwn(newest.get());
    }
    return newest;
  }

  /**
   * Fails with a {@link ForeignBackupException} if there is evidence that the lineage is another
   * cluster's. Goes by the record alone if the cluster is down. Writes nothing.
   */
  public void requireOwn(Lineage lineage) throws IOException {
    LineageOwner owner = records.read(lineage);
    if (owner.aliases().isEmpty() || owner.recognizes(cluster)) {
      return;
    }
    Result history;
    try {
      history = probe(lineage);
    } catch (LodestoneException e) {
      LOG.atDebug().setCause(e).log("cannot compare the lineage with the cluster");
      history = Result.UNREADABLE;
    }
    if (!isOwn(lineage, owner, history == Result.NO_EVIDENCE ? Result.UNREADABLE : history)) {
      throw new ForeignBackupException(cluster, lineage, owner);
    }
  }

  /**
   * Fails with a {@link ForeignBackupException} unless the cluster may write to the lineage.
   * Records a refusal, so that a restore knows of it when the cluster is down.
   *
   * @return false if the cluster was admitted only because the lineage has no writes to compare
   */
  public boolean admit(Lineage lineage) throws IOException {
    LineageOwner owner = records.read(lineage);
    if (owner.recognizes(cluster) || (owner.aliases().isEmpty() && !owner.hasRefused(cluster))) {
      return true;
    }
    Result history = probe(lineage);
    if (!isOwn(lineage, owner, history)) {
      throw refuse(lineage, owner);
    }
    return history != Result.EMPTY;
  }

  /**
   * Refuses the cluster if its history differs, even if its settings equal the owner's. For an
   * agent that has watched another host extend the lineage, which rules out a loss of data.
   */
  public void refuseIfDifferent(Lineage lineage) throws IOException {
    if (probe(lineage) == Result.DIFFERENT) {
      throw refuse(lineage, records.read(lineage));
    }
  }

  /** Records the cluster's name and endpoints as those of the lineage's owner. */
  public void record(Lineage lineage) throws IOException {
    records.addAlias(lineage, cluster);
  }

  /** Like {@link #record}, and makes all earlier agents show the history again. */
  public void recordAsOnlyOwner(Lineage lineage) throws IOException {
    records.replaceAliases(lineage, cluster);
    record(lineage);
  }

  private boolean isOwn(Lineage lineage, LineageOwner owner, Result history) throws IOException {
    return switch (history) {
      case SAME -> true;
      case DIFFERENT -> false;
      case RESTORED -> !owner.hasOtherNameThan(cluster);
      case NO_EVIDENCE ->
          owner.fit(cluster) == LineageOwner.Fit.ENDPOINT
              || (owner.fit(cluster) == LineageOwner.Fit.NAME
                  && namesRecordedMember(lineage, owner));
      case EMPTY, UNREADABLE -> owner.fit(cluster) != LineageOwner.Fit.FOREIGN;
    };
  }

  /** After members were replaced, no endpoint is the owner's, but its agent has seen them join. */
  private boolean namesRecordedMember(Lineage lineage, LineageOwner owner) throws IOException {
    String host = owner.aliases().get(0).host();
    return new LineageNotes(origins.log(lineage))
        .newest(MemberList.SERIES, MemberList.class, 1).stream()
            .flatMap(list -> list.members().stream())
            .map(member -> new ConfiguredCluster(Optional.empty(), host, member.clientUrls()))
            .anyMatch(cluster::sharesEndpointWith);
  }

  private Result probe(Lineage lineage) throws IOException {
    Result result = new HistoryProbe(origins, lineage, reads).run();
    // An empty timeline must not let another cluster inherit the timelines before it.
    boolean hasEarlier =
        lineage.timeline() > 1 && origins.exists(lineage.previousTimeline().toString());
    return result == Result.EMPTY && hasEarlier ? probe(lineage.previousTimeline()) : result;
  }

  private ForeignBackupException refuse(Lineage lineage, LineageOwner owner) {
    OptionalWrites.tryWrite("the refusal", LOG::warn, () -> records.addRefusal(lineage, cluster));
    return new ForeignBackupException(cluster, lineage, owner);
  }
}
