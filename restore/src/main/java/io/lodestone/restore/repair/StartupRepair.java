package io.lodestone.restore.repair;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.Consent;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Operation;
import io.lodestone.api.Plan;
import io.lodestone.api.Shortfall;
import io.lodestone.api.Target;
import io.lodestone.etcdfile.member.DataCondition;
import io.lodestone.repository.notes.OptionalWrites;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.find.InstallationFinder;
import io.lodestone.restore.machine.find.Platforms;
import io.lodestone.restore.member.LocalMember;
import io.lodestone.restore.member.MachineSurvey;
import io.lodestone.restore.member.SurveyRequest;
import io.lodestone.restore.peers.MemberLogin;
import io.lodestone.restore.recover.Environment;
import io.lodestone.restore.recover.RecoverySource;
import io.lodestone.restore.recover.SystemEnvironment;
import io.lodestone.restore.remedy.RecoveryRemedy;
import io.lodestone.restore.root.ForeignLinkException;
import io.lodestone.restore.root.RootFiles;
import io.lodestone.restore.state.StateDirectory;
import io.lodestone.restore.swap.DataLocks;
import io.lodestone.restore.swap.DataReplacement;
import io.lodestone.restore.users.RecordedUsers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks a member's data before etcd starts, and repairs them if the {@link RepairDecision} says
 * so. etcd may start when {@link #run} returns, and must not if it fails after {@link
 * RepairListener#startBlocked}.
 *
 * <pre>{@code
 * StartupRepair.ofUnit(Machine.local(), Optional.empty())
 *     .run(() -> RecoverySource.repository("s3://backups/prod", keyset, Optional.empty()), listener);
 * }</pre>
 *
 * <p>A repair that was interrupted is never continued, since the next start may be days later. That
 * start puts the old data back, and decides again. Used once.
 */
public final class StartupRepair {
  private final Machine machine;
  private final StartingMember starting;
  private final Environment environment;
  private final RepairSite site;

  /**
   * Supplies what only a repair needs, so that sound data depend on no key, password or network.
   */
  public interface Access {
    /** Returns the repository. The repair closes it. */
    RecoverySource backup() throws IOException;

    /** Returns the login for changing the cluster's members. */
    default MemberLogin login() {
      return MemberLogin.NONE;
    }
  }

  /**
   * What was done.
   *
   * @param detail what was found, and for a repair also what was lost
   */
  public record Result(RepairDecision action, String detail) {}

  /** For a simulation, which stands in for the member and its surroundings. */
  public StartupRepair(Machine machine, StartingMember starting, Environment environment) {
    this.machine = machine;
    this.starting = starting;
    this.environment = environment;
    this.site =
        new RepairSite(
            machine,
            starting.installation(),
            environment.scheduler(),
            starting.scripts().isPresent());
  }

  /**
   * For etcd as a systemd unit. Runs as root.
   *
   * @param unit its name, if the machine has several members
   */
  public static StartupRepair ofUnit(Machine machine, Optional<String> unit)
      throws IOException, InterruptedException {
    InstallationFinder finder = new InstallationFinder(machine);
    Installation found = finder.find(unit);
    Platforms.require(found, io.lodestone.restore.machine.Operation.AUTO_REPAIR);
    return of(new StartingEtcd(machine, finder, found));
  }

  /**
   * For an init container with the user, the volumes and the {@code ETCD_*} variables of etcd's.
   */
  public static StartupRepair ofContainer(Machine machine, Map<String, String> variables)
      throws IOException, InterruptedException {
    InstallationFinder finder = new InstallationFinder(machine);
    return of(new StartingEtcd(machine, finder, finder.inContainer(variables)));
  }

  private static StartupRepair of(StartingEtcd etcd) {
    return new StartupRepair(etcd.machine(), etcd, new SystemEnvironment(Optional.empty()));
  }

  /**
   * Fails with a hint if a repair would be refused whatever the data are. Changes nothing, and may
   * be called while etcd runs.
   */
  public void requireUsable() throws IOException, InterruptedException {
    loadTrustedSite();
    site.requireVolumes();
  }

  private void loadTrustedSite() throws IOException {
    starting.installation().requireNoForeignLink(machine);
    site.load();
  }

  /** Fails with a hint if a person has to decide. Old data are never deleted. */
  @CanIgnoreReturnValue
  public Result run(Access access, RepairListener listener)
      throws IOException, InterruptedException {
    return using(access, listener).run(Consent.NONE).result();
  }

  /**
   * Returns {@link #run} as an operation. Its plan names only the data directory, since the repair
   * decides under the machine's lock, and refuses whatever would need a person's consent.
   */
  public Operation<Plan, Result> using(Access access, RepairListener listener) {
    return new Operation<>() {
      @Override
      public Plan plan() {
        return new Plan.Simple(
            new Target.LocalPath(Path.of(starting.installation().dataDirectory())));
      }

      @Override
      public Result act(Plan plan, Consent consent) throws IOException, InterruptedException {
        Result result = checkAndRepair(access, listener);
        tryJournal(() -> RootFiles.deleteIfExists(site.refusals().path()), listener);
        return result;
      }

      // Returns none: the data are checked again before the repair ends, and etcd may start.
      @Override
      public List<Shortfall> prove(Plan plan, Result result) {
        return List.of();
      }
    };
  }

  private Result checkAndRepair(Access access, RepairListener listener)
      throws IOException, InterruptedException {
    boolean hasJournal = tryJournal(site::load, listener);
    if (DataLocks.isInUse(site.place().wal())) {
      if (hasJournal) {
        tryJournal(site::recordRunning, listener);
      }
      return new Result(
          RepairDecision.START, "the member is running, so its data were not checked");
    }
    try (RepairBackup backup = new RepairBackup(access, machine, listener)) {
      // A recovery by hand holds the machine's lock while it starts etcd, so this path takes none.
      DataCondition files = starting.check(lastAppliedIndex());
      DataCondition data =
          files.state() == DataCondition.State.SOUND && !isSwapInterrupted()
              ? progressCheck(access, listener).run(files)
              : files;
      if (!data.needsRepair() && !isSwapInterrupted()) {
        if (hasJournal) {
          tryJournal(() -> recordStart(data, backup, listener), listener);
        }
        return new Result(RepairDecision.START, data.detail());
      }
      listener.startBlocked();
      listener.planning(data.detail());
      RepairThrottle throttle = new RepairThrottle(site, data.detail(), backup, listener);
      throttle.requireDue();
      try {
        return site.isContainer()
            ? repair(Optional.empty(), throttle, access, backup, listener)
            : repairUnderLock(throttle, access, backup, listener);
      } catch (IOException | UncheckedIOException | LodestoneException e) {
        if (e instanceof LodestoneException known
            && known.remedies().equals(List.of(RecoveryRemedy.REJOIN))) {
          known.remediedBy(site.rejoinRemedy());
        }
        throttle.recordFailure(e);
        throw e;
      }
    }
  }

  private Result repairUnderLock(
      RepairThrottle throttle, Access access, RepairBackup backup, RepairListener listener)
      throws IOException, InterruptedException {
    try (StateDirectory state =
        StateDirectory.open(machine, environment.scheduler(), Duration.ZERO)) {
      if (StateDirectory.isChanging(machine)) {
        throw new LodestoneException(
                "a recovery is in progress on " + machine.hostName(),
                "rerun the command that started it")
            .remediedBy(RecoveryRemedy.UNDO);
      }
      Installation member = starting.installation();
      return Platforms.of(member)
          .whileStopped(
              machine,
              member,
              () -> repair(Optional.of(state), throttle, access, backup, listener));
    }
  }

  /** Returns 0 for a full check. An init container does not run again if etcd then fails. */
  private long lastAppliedIndex() {
    return site.isContainer() || site.journal().attempt().isPresent()
        ? 0
        : site.journal().seen().map(RepairJournal.Seen::appliedIndex).orElse(0L);
  }

  private boolean isSwapInterrupted() throws IOException {
    Optional<DataReplacement> swap = site.attemptedSwap();
    return swap.isPresent() && swap.get().isHalfDone() && swap.get().hasEmptyPlace();
  }

  /** A full disk or a damaged journal must not keep etcd from starting on sound data. */
  @CanIgnoreReturnValue
  private static boolean tryJournal(OptionalWrites.Write use, RepairListener listener) {
    try {
      use.run();
      return true;
    } catch (ForeignLinkException e) {
      listener.warning("a repair would be refused: " + e.getMessage() + "; " + e.hint());
      return false;
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      listener.warning("cannot use the journal of starts: " + FailureText.of(e));
      return false;
    }
  }

  private void recordStart(DataCondition data, RepairBackup backup, RepairListener listener)
      throws IOException {
    endAttempt(backup, listener);
    site.recordStart(data);
    RootFiles.deleteIfExists(site.emptyMarker());
  }

  /** Reports the last attempt if its data are installed, and takes it back if not. */
  private void endAttempt(RepairBackup backup, RepairListener listener) throws IOException {
    Optional<DataReplacement> swap = site.attemptedSwap();
    if (swap.isEmpty()) {
      return;
    }
    if (swap.get().progress() != DataReplacement.Progress.INSTALLED) {
      site.requireVolumes();
      swap.get().abandon();
      return;
    }
    swap.get().confirmInstalled();
    RepairNote note = site.journal().attempt().orElseThrow().note();
    listener.repaired(note);
    backup.record(note);
    site.save(site.journal().repaired());
  }

  private Result repair(
      Optional<StateDirectory> state,
      RepairThrottle throttle,
      Access access,
      RepairBackup backup,
      RepairListener listener)
      throws IOException, InterruptedException {
    loadTrustedSite();
    endAttempt(backup, listener);
    DataCondition data = progressCheck(access, listener).withProvenLoss(starting.check(0));
    try (LocalMember member = openMember(state, access)) {
      RepairFindings found =
          new RepairFindings(machine, site, starting, member, backup, state, data);
      return carryOut(RepairDecision.of(found), found, throttle, listener);
    }
  }

  private ProgressCheck progressCheck(Access access, RepairListener listener) {
    return new ProgressCheck(site, starting, () -> openMember(Optional.empty(), access), listener);
  }

  private LocalMember openMember(Optional<StateDirectory> state, Access access)
      throws IOException, InterruptedException {
    Path temporary =
        state
            .map(StateDirectory::path)
            .orElseGet(() -> Path.of(System.getProperty("java.io.tmpdir")));
    LocalMember member = environment.memberOn(machine, temporary);
    try {
      MachineSurvey unused =
          member.find(
              new SurveyRequest(Optional.empty(), List.of(), login(access)),
              Optional.of(starting.installation()),
              Optional.empty());
      return member;
    } catch (IOException | InterruptedException | RuntimeException e) {
      member.close();
      throw e;
    }
  }

  private MemberLogin login(Access access) {
    MemberLogin given = access.login();
    return given.user().isPresent()
        ? given
        : starting
            .rootPassword()
            .map(
                password ->
                    new MemberLogin(
                        Optional.of(RecordedUsers.ROOT),
                        password,
                        given.certificateFile(),
                        given.keyFile(),
                        Optional.of(
                            "the password of root came from the variables of etcd's container"),
                        false))
            .orElse(given);
  }

  private Result carryOut(
      RepairDecision decision,
      RepairFindings found,
      RepairThrottle throttle,
      RepairListener listener)
      throws IOException, InterruptedException {
    switch (decision) {
      case START -> site.recordStart(found.data());
      case FIRST_START -> site.recordEmptyStart();
      case START_EMPTY -> {
        site.save(site.journal().emptied(site.now()));
        site.recordEmptyStart();
        RootFiles.deleteIfExists(site.emptyMarker());
        RootFiles.syncDirectory(site.place().data());
      }
      case REJOIN, RESTORE -> {
        if (!replaceData(decision, found, throttle, listener)) {
          site.attemptedSwap().orElseThrow().confirmInstalled();
          site.recordStart(starting.check(0));
          return new Result(RepairDecision.FIRST_START, "the new member has joined its cluster");
        }
        RepairNote note = site.journal().attempt().orElseThrow().note();
        recordStart(starting.check(0), found.backup(), listener);
        return new Result(decision, note.text());
      }
    }
    return new Result(decision, found.data().detail());
  }

  /** Returns whether there is a repair to report. */
  private boolean replaceData(
      RepairDecision decision,
      RepairFindings found,
      RepairThrottle throttle,
      RepairListener listener)
      throws IOException, InterruptedException {
    starting.requireRoom();
    try {
      if (decision == RepairDecision.REJOIN) {
        return new StartupRejoin(found, throttle, listener).run();
      }
      throttle.beginCostlyWork();
      new StartupRestore(found, listener).run();
      return true;
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      // Staged data must not keep a disk full.
      tryJournal(() -> endAttempt(found.backup(), listener), listener);
      throw e;
    }
  }
}
