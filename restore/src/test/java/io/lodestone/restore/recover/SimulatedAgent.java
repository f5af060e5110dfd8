package io.lodestone.restore.recover;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.lineage.OriginFinder;
import io.lodestone.repository.lineage.Successions;
import io.lodestone.repository.lookup.SelectedRows;
import io.lodestone.repository.notes.CheckResults;
import io.lodestone.repository.notes.ConfiguredCluster;
import io.lodestone.repository.notes.MemberList;
import io.lodestone.repository.owner.Ownership;
import io.lodestone.repository.point.LogTail;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupAudit;
import io.lodestone.repository.verdict.BackupVerdict;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.repository.write.TakeoverTimeout;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.repository.write.Writers;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamOrigin;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Backs a simulated cluster up through the real repository, with the calls of an agent in their
 * order. It may be killed before any write. Confined to its simulation.
 */
public final class SimulatedAgent {
  private static final WriterIdentity HOLDER = new WriterIdentity("agent", "agent-host", 1);

  private final SimulatedWorld world;

  /** How far its clock is ahead. */
  public Duration clockError = Duration.ZERO;

  /** What a running agent has recorded already, and does not record again. */
  private record Following(
      Lineage lineage,
      ConfiguredCluster settings,
      List<MemberList.Entry> members,
      boolean fenced) {}

  private Optional<Following> following = Optional.empty();
  private final Map<Lineage, Long> storedAuthRevisions = new HashMap<>();
  private int writesLeft;

  private static final class Killed extends Error {
    private static final long serialVersionUID = 1L;

    Killed() {
      super(null, null, true, false);
    }
  }

  /** What a process does with the repository. */
  interface Session {
    void run(Repository repository) throws IOException, InterruptedException;
  }

  SimulatedAgent(SimulatedWorld world) {
    this.world = world;
  }

  Instant now() {
    return world.simulation.now().plus(clockError);
  }

  Clock clock() {
    return Clock.fixed(now(), ZoneOffset.UTC);
  }

  /** Returns the settings that name a site. */
  public static ConfiguredCluster settingsOf(List<SimulatedMachine> site) {
    return new ConfiguredCluster(
        Optional.of("default"),
        HOLDER.host(),
        site.stream().map(machine -> SimulatedMachine.clientUrl(machine.name)).toList());
  }

  private static String sourceOf(ConfiguredCluster settings) {
    return settings.host() + " " + settings.endpoints();
  }

  /** A real agent audits all the time. Here that takes too long, so an event has to ask for it. */
  @CanIgnoreReturnValue
  BackupVerdict audit(Lineage lineage, List<SimulatedMachine> site) throws IOException {
    return new BackupAudit(Repository.open(world.bucket), lineage, clock())
        .runAndRecord(sourceOf(settingsOf(site)), false);
  }

  /** Returns false if the process was killed, which happens after so many writes. */
  boolean run(int writes, Session session) throws IOException, InterruptedException {
    writesLeft = writes;
    try {
      session.run(
          Repository.openOrCreate(
                  world.bucket(
                      () -> {
                        if (writesLeft-- <= 0) {
                          throw new Killed();
                        }
                      }))
              .warningTo(world.simulation::trace));
      return true;
    } catch (Killed e) {
      following = Optional.empty();
      return false;
    }
  }

  /** Stores what the cluster has now, with a new base if asked to or if the log cannot continue. */
  public void backUp(
      Repository repository, ModelCluster cluster, ConfiguredCluster settings, boolean base)
      throws IOException, InterruptedException {
    Ownership ownership =
        new Ownership(repository, settings, request -> RangeResponse.getDefaultInstance());

    Lineage lineage;
    try (RepositoryWriter writer = openWriter(repository, cluster.id)) {
      if (following.filter(known -> known.lineage().equals(writer.lineage())).isEmpty()) {
        following = Optional.empty();
        ownership.record(writer.lineage());
      }
      for (StreamItem item : items(repository, writer, cluster, base)) {
        writer.accept(item);
      }
      long unused = writer.commit();
      lineage = writer.lineage();
    }
    storedAuthRevisions.put(lineage, cluster.committed.authRevision());
    Following now = new Following(lineage, settings, cluster.memberList(), cluster.fenced);
    if (!following.equals(Optional.of(now))) {
      ownership.record(lineage);
      new RepositorySource(repository, lineage)
          .notes()
          .append(MemberList.SERIES, new MemberList(now(), now.members()));
      String source = sourceOf(settings);
      boolean unusedOrigin = OriginFinder.record(repository, lineage, source);
      CheckResults checks =
          new CheckResults(new EntryLog(world.bucket, ContentCipher.NONE, lineage));
      if (cluster.fenced || checks.audit().filter(CheckResults.Audit::sourceFenced).isPresent()) {
        // An audit takes long, and matters here only for its record of the fence.
        BackupVerdict unused =
            new BackupAudit(repository, lineage, clock()).runAndRecord(source, cluster.fenced);
      }
      boolean current =
          cluster.fenced || new Successions(repository).recordObserved(lineage, now());
      following = Optional.of(now).filter(any -> current);
    }
  }

  public RepositoryWriter openWriter(Repository repository, long clusterId) throws IOException {
    WriterSettings writing =
        new WriterSettings(1 << 16, 1 << 12, 1, 1, Duration.ofDays(1), clock());
    return Writers.open(repository, clusterId, HOLDER, TakeoverTimeout.FORCED, writing);
  }

  private List<StreamItem> items(
      Repository repository, RepositoryWriter writer, ModelCluster cluster, boolean base)
      throws IOException {
    ModelData data = cluster.committed;
    if (writer.resumeFrom().end().isEmpty()) {
      return base(cluster, Reason.INITIAL);
    }
    LogTail end = LogTail.read(repository.log(writer.lineage())).orElseThrow();
    Optional<RevisionRecord> last =
        SelectedRows.lastChange(repository.log(writer.lineage()), end.revision());
    if (data.revision() < end.revision()
        || last.filter(row -> !data.rowsAfter(end.revision() - 1).contains(row)).isPresent()) {
      return base(cluster, Reason.DIVERGED);
    }
    if (data.authRevision() != storedAuthRevisions.getOrDefault(writer.lineage(), 0L)) {
      return base(cluster, Reason.AUTH_CHANGED);
    }
    List<RevisionRecord> rows = data.rowsAfter(end.revision());
    if (base || end.revision() + rows.size() != data.revision() || now().isBefore(end.at())) {
      return base(cluster, Reason.REQUESTED);
    }
    List<StreamItem> items = new ArrayList<>();
    for (RevisionRecord row : rows) {
      items.addAll(List.of(row, new StreamItem.Complete(row.main(), now())));
    }
    return items.isEmpty() ? List.of(new StreamItem.Complete(data.revision(), now())) : items;
  }

  private List<StreamItem> base(ModelCluster cluster, Reason reason) {
    List<StreamItem> items = new ArrayList<>();
    items.add(new StreamItem.BaseStart(new StreamOrigin(cluster.id, 1, "3.5.30"), now(), reason));
    items.add(StreamItem.Compaction.NEVER);
    items.add(new StreamItem.AuthState(false, cluster.committed.authRevision()));
    cluster.memberRows().forEach(member -> items.add(new StreamItem.MemberState(member)));
    items.addAll(cluster.committed.rowsAfter(0));
    items.add(new StreamItem.Complete(cluster.committed.revision(), now()));
    return items;
  }
}
