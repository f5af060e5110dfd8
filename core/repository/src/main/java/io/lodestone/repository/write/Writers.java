package io.lodestone.repository.write;

import com.google.protobuf.ByteString;
import io.lodestone.api.ClusterId;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.UnauthenticatedException;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.lineage.ClusterHistory;
import io.lodestone.repository.notes.CheckResults;
import io.lodestone.repository.point.ResumePosition;
import io.lodestone.repository.storage.Feature;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Chooses the timeline that a writer continues or begins, and opens it. */
@NullMarked
public final class Writers {
  private static final Logger LOG = LoggerFactory.getLogger(Writers.class);

  private Writers() {}

  /**
   * Makes the next writer of a cluster that has no lineage here begin after {@code used}. A
   * repository that was emptied must not use the name of a lineage again that its copy still has.
   */
  public static void beginAfter(Repository repository, Lineage used) throws IOException {
    if (repository.newest(used.clusterId()).isEmpty()) {
      new CheckResults(repository.log(used.nextTimeline())).clear();
    }
  }

  /**
   * Opens a writer for the keys of a cluster that begin with {@code prefix}, which have a lineage
   * of their own.
   */
  public static RepositoryWriter open(
      Repository repository,
      long clusterId,
      ByteString prefix,
      WriterIdentity holder,
      TakeoverTimeout timeout,
      WriterSettings settings)
      throws IOException {
    repository.requireKeys();
    repository.root().require(Set.of(Feature.PREFIXES));
    long history = Lineage.history(new ClusterId(clusterId), Optional.of(prefix));
    return open(repository, history, holder, timeout, settings);
  }

  /**
   * Takes the newest timeline of a cluster over, or begins its first. Fails with {@code
   * RepositoryHeldException} while another agent holds it. Fails, and changes nothing, if the
   * existing backup has other encryption keys. Fails too if the store cannot keep writers apart.
   */
  public static RepositoryWriter open(
      Repository repository,
      long clusterId,
      WriterIdentity holder,
      TakeoverTimeout timeout,
      WriterSettings settings)
      throws IOException {
    repository.root().requireConditions();
    repository.announceContents();
    Lineage lineage = repository.newest(clusterId).orElse(new Lineage(clusterId, 1));
    // The claim looks at the log again, so these checks may share their reads.
    EntryLog log = repository.forReport().log(lineage);
    OptionalLong last = log.lastSeq();
    Optional<EntryHeader> end =
        last.isPresent() ? Optional.of(log.header(last.getAsLong())) : Optional.empty();
    boolean ended = end.flatMap(EntryHeader::successor).isPresent();
    if (last.isPresent()
        && !ended
        && repository.cipher().newest().isPresent()
        && !canContinue(log, last.getAsLong())) {
      FencedLogWriter.checkFree(repository.log(lineage), holder, timeout, settings.clock());
      ended = true;
    }
    if (!ended
        && end.filter(header -> header.state().revision() == 1).isPresent()
        && isSuperseded(repository, lineage)) {
      // Any empty cluster would fit this log, so a second loss of data would pass for the first.
      FencedLogWriter.checkFree(repository.log(lineage), holder, timeout, settings.clock());
      ended = true;
    }
    Lineage open = ended ? lineage.nextTimeline() : lineage;
    return RepositoryWriter.open(repository.log(open), holder, timeout, settings);
  }

  /**
   * Whether the keyset vouches for the end of the log and for its newest base. Fails if the log has
   * other keys, before this agent takes it from an agent with the right ones.
   */
  private static boolean canContinue(EntryLog log, long last) throws IOException {
    try {
      ResumePosition.requireVouched(log, last);
      ResumePosition unused = ResumePosition.read(log, last);
      return true;
    } catch (UnauthenticatedException e) {
      LOG.atWarn()
          .addKeyValue("lineage", log.lineage())
          .addKeyValue("reason", e.getMessage())
          .log(
              "the backup so far is unencrypted or forged; starting a new lineage with a new base");
      return false;
    }
  }

  /** Whether a cluster with data has taken the place of a lineage. */
  private static boolean isSuperseded(Repository repository, Lineage lineage) throws IOException {
    List<Lineage> all = repository.lineages();
    if (all.stream().allMatch(one -> one.clusterId() == lineage.clusterId())) {
      return false;
    }
    ClusterHistory history = ClusterHistory.of(repository.origins(), lineage, all);
    return history.members().stream()
        .anyMatch(one -> !one.isUnused() && history.supersedes(one.lineage(), lineage));
  }

  /**
   * Begins the next timeline in place of a damaged lineage, which stays as it is. Fails with {@code
   * RepositoryHeldException} while another agent holds one of the two.
   *
   * @param damaged the newest timeline of a cluster
   * @param prefix the prefix of all keys that are backed up; empty for a complete cluster
   */
  public static RepositoryWriter openAfter(
      Repository repository,
      Lineage damaged,
      List<Damage> damage,
      Optional<ByteString> prefix,
      WriterIdentity holder,
      TakeoverTimeout timeout,
      WriterSettings settings)
      throws IOException {
    repository.root().requireConditions();
    repository.announceContents();
    if (prefix.isPresent()) {
      repository.root().require(Set.of(Feature.PREFIXES));
    }
    FencedLogWriter.checkFree(repository.log(damaged), holder, timeout, settings.clock());
    new CheckResults(repository.log(damaged)).addDamage(damage);
    Lineage next = damaged.nextTimeline();
    return RepositoryWriter.open(repository.log(next), holder, timeout, settings);
  }
}
