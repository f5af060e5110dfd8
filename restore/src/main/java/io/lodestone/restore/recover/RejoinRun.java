package io.lodestone.restore.recover;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Comparators;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.etcdfile.wal.JoiningMemberLog;
import io.lodestone.restore.machine.FileRestore;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.recover.Rejoin.Step;
import io.lodestone.restore.recover.RejoinJournal.Stage;
import io.lodestone.revisions.digest.HashKv;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.InPlaceDirectory;
import io.lodestone.revisions.files.PrivateFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Does the steps of a {@link Rejoin} that its journal does not record yet. Used once. */
final class RejoinRun {
  private static final Duration SHOW_LOG_AFTER = Duration.ofSeconds(45);

  private final Machine machine;
  private final StateDirectory state;
  private final MemberChanges changes;
  private final RecoveryListener listener;
  private final Clock clock;
  private final Installation installation;
  private final List<DataSwap> swaps;
  private RejoinJournal journal;
  private boolean logShown;

  RejoinRun(
      Machine machine,
      StateDirectory state,
      RejoinJournal journal,
      MemberChanges changes,
      RecoveryListener listener,
      Clock clock) {
    this.machine = machine;
    this.state = state;
    this.journal = journal;
    this.changes = changes;
    this.listener = listener;
    this.clock = clock;
    this.installation = journal.installation();
    this.swaps = DataSwap.of(machine, installation, journal.aside());
  }

  static long parseId(String hex) {
    return Long.parseUnsignedLong(hex, 16);
  }

  /**
   * Returns the finished journal.
   *
   * @param all leads to the other voters, and last to this member
   */
  RejoinJournal run(MemberSetup setup, EtcdConnection all, Path scratch, Duration timeout)
      throws IOException, InterruptedException {
    if (setup.replacesAll()) {
      state.recordReplacingFiles(journal.aside());
    }
    state.write(journal);
    if (!journal.reached(Stage.REPLACED)) {
      stop();
      if (!journal.reached(Stage.ADDED)) {
        replaceMember();
      }
      replaceData(setup.files());
    }
    long id = parseId(journal.newId().orElseThrow());
    Endpoint own = all.endpoints().get(all.endpoints().size() - 1);
    Endpoint voter = all.endpoints().get(0);
    MemberComparison comparison = new MemberComparison(all);
    // A learner of etcd 3.4 gives neither a hash nor a snapshot.
    if (start(all, own, id).getVersion().startsWith("3.4.")) {
      promote(id);
      compare(
          () ->
              comparison.ofVoters(
                  List.of(voter, own),
                  "check this machine's disk, remove its member, and rejoin again"));
    } else {
      compare(() -> comparison.ofLearner(own, voter, scratch.resolve("learner.db"), changes));
      promote(id);
    }
    changes.retry("reading from the new voter", () -> Optional.of(all.revision(own)));
    listener.rejoinStep(Step.FINISH);
    setup.startDependents(
        machine,
        state.replacedFiles(journal.aside()),
        Comparators.min(timeout, RecoveryRun.START_TIMEOUT));
    advance(Stage.DONE);
    return journal;
  }

  private void stop() throws IOException, InterruptedException {
    listener.rejoinStep(Step.STOP);
    installation.stop(machine);
    for (DataSwap swap : swaps) {
      swap.requireUnused();
    }
  }

  private void replaceMember() throws IOException, InterruptedException {
    for (DataSwap swap : swaps) {
      swap.prepare(installation.user());
    }
    if (journal.oldId().isPresent()) {
      listener.rejoinStep(Step.REMOVE);
      changes.remove(parseId(journal.oldId().get()));
    }
    listener.rejoinStep(Step.ADD);
    long id = changes.addLearner(installation.peerUrls());
    Path member = swaps.get(0).staged().resolve("member");
    PrivateFiles.createDirectories(member.resolve("snap"));
    Path wal =
        PrivateFiles.createDirectories(
            swaps.size() == 1 ? member.resolve("wal") : swaps.get(1).staged());
    JoiningMemberLog.write(wal, parseId(journal.clusterId()), id);
    DurableFiles.syncDirectory(member);
    for (DataSwap swap : swaps) {
      Path aside = swap.directory().resolve(swap.aside());
      InPlaceDirectory.giveToOwner(swap.directory(), aside);
      for (Path directory : List.of(swap.staged(), aside, swap.directory())) {
        DurableFiles.syncDirectory(directory);
      }
    }
    journal = journal.withNewId(Long.toHexString(id));
    advance(Stage.ADDED);
  }

  private void replaceData(FileRestore files) throws IOException {
    listener.rejoinStep(Step.REPLACE);
    files.putBack(installation, state.replacedFiles(journal.aside()));
    if (!journal.reached(Stage.OLD_SET_ASIDE)) {
      for (DataSwap swap : swaps) {
        swap.setOldAside();
      }
      advance(Stage.OLD_SET_ASIDE);
    }
    for (DataSwap swap : swaps) {
      swap.installStaged();
    }
    advance(Stage.REPLACED);
  }

  /**
   * Waits until the member serves. Starts it again now and then, since systemd may give up on it.
   */
  private StatusResponse start(EtcdConnection all, Endpoint own, long id)
      throws IOException, InterruptedException {
    listener.rejoinStep(Step.START);
    installation.member().start(machine);
    Stopwatch sinceStart = Stopwatch.createStarted();
    return changes.retry(
        "starting the learner",
        () -> {
          if (sinceStart.elapsed().compareTo(SHOW_LOG_AFTER) > 0) {
            showLogOnce();
            installation.member().start(machine);
            sinceStart.reset().start();
          }
          return Optional.of(all.status(own))
              .filter(status -> status.getHeader().getMemberId() == id);
        });
  }

  private void showLogOnce() throws IOException, InterruptedException {
    if (!logShown) {
      logShown = true;
      listener.warning("the learner does not serve yet. Its log ends with:");
      installation.member().recentLog(machine).lines().forEach(listener::warning);
    }
  }

  private void compare(MemberChanges.Attempt<HashKv> comparison)
      throws IOException, InterruptedException {
    listener.rejoinStep(Step.COMPARE);
    journal =
        journal.withHashKv(
            Integer.toUnsignedLong(changes.retry("comparing the new member", comparison).hash()));
  }

  private void promote(long id) throws IOException, InterruptedException {
    listener.rejoinStep(Step.PROMOTE);
    changes.promote(id);
  }

  private void advance(Stage stage) throws IOException {
    journal = journal.at(stage, clock.instant());
    state.write(journal);
  }
}
