package io.lodestone.backup;

import io.lodestone.api.FailureText;
import io.lodestone.api.KeyRange;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.compare.KeyScan;
import io.lodestone.compare.ScanPace;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.divergence.MemberChecks;
import io.lodestone.repository.divergence.MemberFindings;
import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.drill.SourceKeys;
import io.lodestone.revisions.digest.LiveKeysDigest;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a drill the keys of a source that is too large for HashKV. Scans the first member that
 * answers and has not diverged. Thread-safe.
 */
@NullMarked
public final class SourceKeyReader implements SourceKeys {
  private static final Logger LOG = LoggerFactory.getLogger(SourceKeyReader.class);

  private final EtcdConnection cluster;
  private final Repository repository;
  private final SourceHashPolicy policy;

  /** The caller closes the connection and the repository. */
  public SourceKeyReader(EtcdConnection cluster, Repository repository, SourceHashPolicy policy) {
    this.cluster = cluster;
    this.repository = repository;
    this.policy = policy;
  }

  @Override
  public Optional<LiveKeysDigest> digest(Lineage lineage, long revision)
      throws IOException, InterruptedException {
    if (policy.interval().isEmpty()) {
      return Optional.empty();
    }
    MemberFindings findings = new MemberChecks(repository.log(lineage)).read();
    for (Endpoint endpoint : cluster.endpoints()) {
      try (EtcdConnection member = cluster.alone(endpoint)) {
        StatusResponse status = member.status(endpoint);
        if (!findings.excludes(status.getHeader().getMemberId())) {
          member.expectMember(endpoint, status.getHeader().getMemberId());
          boolean wanted =
              status.getDbSizeInUse() > policy.maxBytes()
                  && !member.isKine()
                  && member.clusterId().value() == lineage.clusterId();
          return wanted ? Optional.of(scan(member, revision)) : Optional.empty();
        }
      } catch (LodestoneException e) {
        LOG.atWarn()
            .addKeyValue("member", endpoint)
            .addKeyValue("reason", FailureText.reason(e))
            .log("cannot compare the drill with this member's keys");
      }
    }
    return Optional.empty();
  }

  private static LiveKeysDigest scan(EtcdConnection member, long revision)
      throws InterruptedException {
    LiveKeysDigest digest = LiveKeysDigest.empty(revision);
    try (KeyScan keys = KeyScan.start(member, KeyRange.all(), revision, ScanPace.BACKGROUND)) {
      for (Optional<KeyValue> key = keys.next(); key.isPresent(); key = keys.next()) {
        digest = digest.plus(key.get());
      }
    }
    return digest;
  }
}
