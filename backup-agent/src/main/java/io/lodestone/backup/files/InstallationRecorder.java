package io.lodestone.backup.files;

import io.lodestone.api.ClusterId;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.find.InstallationFinder;
import io.lodestone.restore.machine.find.InstallationRecords;
import io.lodestone.restore.machine.platform.InstallationRecord;
import io.lodestone.restore.machine.platform.MemberDescription;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@link InstallationRecord} of a cluster's member on this machine current. Thread-safe.
 */
public final class InstallationRecorder {
  private static final Logger LOG = LoggerFactory.getLogger(InstallationRecorder.class);

  /** Each question may need a login, which is a write for etcd. */
  private static final Duration ASK_INTERVAL = Duration.ofMinutes(10);

  private record Answer(Instant at, ClusterId clusterId, List<String> peerUrls) {}

  private final Machine machine;
  private final ClientOptions source;
  private final Clock clock;
  private Optional<Answer> last = Optional.empty();

  public InstallationRecorder(Machine machine, ClientOptions source, Clock clock) {
    this.machine = machine;
    this.source = source;
    this.clock = clock;
  }

  /** Whether a backup of these files needs a record, or a setup has left one. */
  public boolean isNeededFor(FileSelection files) {
    return files.known() || Files.isWritable(machine.resolve(InstallationRecord.FOLDER));
  }

  /** Records the cluster's running members. Only logs a failure, since the backup must go on. */
  public synchronized void update() {
    try {
      List<MemberDescription> running =
          new InstallationFinder(machine)
              .all().stream().filter(member -> member.installation().member().wanted()).toList();
      for (MemberDescription member : ofCluster(running)) {
        InstallationRecords.save(machine, member, ask().clusterId().toString());
      }
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      LOG.atWarn()
          .addKeyValue("reason", FailureText.of(e))
          .log("cannot record how etcd runs on this machine");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** The endpoints may be those of a load balancer, or lack this machine. */
  private List<MemberDescription> ofCluster(List<MemberDescription> members) {
    List<String> endpoints = source.endpoints().stream().map(Endpoint::toString).toList();
    List<MemberDescription> named =
        members.stream().filter(member -> member.hasAnyUrl(endpoints)).toList();
    return named.isEmpty()
        ? members.stream().filter(member -> member.hasAnyUrl(ask().peerUrls())).toList()
        : named;
  }

  private Answer ask() {
    Instant now = clock.instant();
    if (last.isEmpty()
        || Duration.between(last.get().at(), now).abs().compareTo(ASK_INTERVAL) > 0) {
      try (EtcdConnection cluster = EtcdConnection.open(source)) {
        List<String> peerUrls =
            cluster.memberList().stream()
                .flatMap(member -> member.getPeerURLsList().stream())
                .toList();
        last = Optional.of(new Answer(now, cluster.clusterId(), peerUrls));
      }
    }
    return last.orElseThrow();
  }
}
