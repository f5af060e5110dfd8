package io.lodestone.restore.recover;

import com.google.common.base.Preconditions;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.notes.MemberList;
import io.lodestone.restore.machine.kubeadm.DeletedNodes;
import io.lodestone.restore.member.SurveyRequest;
import io.lodestone.restore.plan.RecoveryPlan;
import io.lodestone.restore.rejoin.Rejoin;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Connects to the machines of a {@link Recovery} at first use. Confined to one thread. */
final class RecoveryContext implements AutoCloseable {
  private final RecoveryOptions options;
  private Optional<RecoveryHosts> connected = Optional.empty();
  private Optional<RecoveryPlanner> planner = Optional.empty();

  RecoveryContext(RecoveryOptions options) {
    this.options = options;
  }

  RecoveryHosts hosts() throws IOException, InterruptedException {
    if (connected.isEmpty()) {
      RecoveryHosts hosts =
          new RecoveryHosts(options.environment(), options.machine, options.temporary);
      connected = Optional.of(hosts);
      if (options.remoteCommands.isEmpty()) {
        hosts.addLocal(options.machine);
      } else {
        options.listener.planning(
            "connecting to " + String.join(", ", options.remoteCommands.keySet()));
        hosts.addRemote(options.remoteCommands);
      }
      options.source.reportTo(options.listener);
      options.source.attach(surveyor());
    }
    return connected.get();
  }

  Surveyor surveyor() throws IOException, InterruptedException {
    return new Surveyor(
        hosts(), options.hostOptions(), options.source, Optional.empty(), options.listener);
  }

  RecoveryPlanner planner() throws IOException, InterruptedException {
    if (planner.isEmpty()) {
      planner = Optional.of(new RecoveryPlanner(surveyor()));
    }
    return planner.get();
  }

  /** Adds what the backup knows to a rejoin, which otherwise needs no source. */
  Rejoin openRejoin(List<String> clientUrls) throws IOException, InterruptedException {
    Preconditions.checkState(
        options.remoteCommands.isEmpty(), "a rejoin runs on its member's machine");
    options.source.reportTo(options.listener);
    SurveyRequest setup = options.hostOptions().setup();
    List<MemberList.Entry> known = new ArrayList<>();
    DeletedNodes deleted = DeletedNodes.NONE;
    try {
      Optional<RecoveryPlan.Point> newest = options.source.newestPoint();
      if (newest.isPresent()) {
        setup =
            options.hostOptions().setupOf(options.machine.hostName(), options.source, Instant.MAX);
        known.addAll(options.source.members(newest.get()).members());
        deleted = options.source.deletedNodes(newest.get(), options.temporary);
      }
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      options.listener.warning("continuing without the backup: " + e.getMessage());
    }
    Rejoin.Request request =
        new Rejoin.Request(
            setup.forCluster(clientUrls.isEmpty() ? RecoverySource.urlsOf(known) : clientUrls),
            clientUrls,
            known,
            deleted,
            options.quorumTimeout);
    return new Rejoin(options.environment().lock(options.machine), request, options.listener);
  }

  @Override
  public void close() throws IOException {
    try (options.source) {
      if (connected.isPresent()) {
        connected.get().close();
      }
    }
  }
}
