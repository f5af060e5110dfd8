package io.lodestone.restore.recover;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.LodestoneException;
import io.lodestone.concurrent.Scheduler;
import io.lodestone.etcdfile.bolt.BoltFile;
import io.lodestone.etcdfile.member.BackendQuota;
import io.lodestone.repository.journal.JournalLocation;
import io.lodestone.repository.notes.MemberList;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.Remark;
import io.lodestone.restore.machine.find.Platforms;
import io.lodestone.restore.machine.kept.FileRestore;
import io.lodestone.restore.machine.kept.MachinePreparation;
import io.lodestone.restore.machine.kubeadm.DeletedNodes;
import io.lodestone.restore.member.JournaledSteps;
import io.lodestone.restore.member.LocalMember;
import io.lodestone.restore.member.LockedMachine;
import io.lodestone.restore.member.MachineSurvey;
import io.lodestone.restore.member.MemberData;
import io.lodestone.restore.member.MemberExport;
import io.lodestone.restore.member.PointData;
import io.lodestone.restore.member.SurveyRequest;
import io.lodestone.restore.peers.PeerStatus;
import io.lodestone.restore.peers.Peers;
import io.lodestone.restore.plan.HashProof;
import io.lodestone.restore.plan.RecoveryPlan;
import io.lodestone.restore.plan.Remaining;
import io.lodestone.restore.root.RootFiles;
import io.lodestone.restore.state.Journal;
import io.lodestone.restore.state.Journal.Stage;
import io.lodestone.restore.state.RejoinJournal;
import io.lodestone.restore.state.StateDirectory;
import io.lodestone.restore.swap.DataPlace;
import io.lodestone.restore.swap.DataReplacement;
import io.lodestone.restore.swap.DataReplacement.Progress;
import io.lodestone.restore.swap.DataSwap;
import io.lodestone.revisions.StreamItem.AuthState;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Does the steps of a recovery on the machine that this program runs on, and keeps their journal.
 * Confined to one thread.
 */
final class LocalHost implements RecoveryHost {
  static final int CHUNK_BYTES = 2 << 20;

  private final LockedMachine locked;
  private final Machine machine;
  private final LocalMember member;
  private final Scheduler time;
  private final StateDirectory state;
  private Optional<JournaledSteps<Stage, Journal>> steps;
  private Optional<MachineSurvey> surveyed = Optional.empty();
  private Optional<PointData> source = Optional.empty();

  private LocalHost(LockedMachine locked) throws IOException {
    this.locked = locked;
    this.machine = locked.machine();
    this.time = locked.time();
    this.state = locked.state();
    this.member = locked.member();
    this.steps = state.journal().map(stored -> new JournaledSteps<>(locked, stored));
  }

  static LocalHost open(Machine machine, Environment environment)
      throws IOException, InterruptedException {
    LockedMachine locked = environment.lock(machine);
    try {
      return new LocalHost(locked);
    } catch (IOException | RuntimeException e) {
      locked.close();
      throw e;
    }
  }

  /** Reads this source directly, instead of a snapshot that was received. */
  void use(PointData data) {
    source = Optional.of(data);
  }

  private PointData source() {
    return source.orElseGet(() -> PointData.received(state.received(), journal().plan().point()));
  }

  @Override
  public Status status() throws IOException {
    return new Status(
        machine.hostName(),
        stored(),
        stored().isPresent() ? swap().progress() : Progress.NONE,
        state.rejoinJournal().isPresent() && stored().filter(Journal::underWay).isEmpty());
  }

  @Override
  public MachineSurvey survey(SurveyRequest setup) throws IOException, InterruptedException {
    Optional<Journal> unfinished = stored().filter(Journal::hasStoppedServices);
    Optional<Installation> rejoining =
        state.rejoinJournal().filter(RejoinJournal::underWay).map(RejoinJournal::installation);
    Optional<Journal> resumed =
        stored().filter(last -> setup.resumes().filter(last::standsFor).isPresent());
    boolean replacedFiles =
        resumed.filter(last -> last.underWay() && state.isReplacingFiles(last.aside())).isPresent();
    MachineSurvey found =
        member.find(
            replacedFiles ? setup.replacingFiles() : setup,
            unfinished.map(Journal::installation).or(() -> rejoining),
            setup.undoes().flatMap(this::asideOf).map(state::replacedFiles));
    if (found.installation().hasMember() && !member.peers().mayLogInAsRoot()) {
      found = found.withoutLogin();
    }
    Remaining work = remaining(resumed, found);
    boolean willStart =
        work != Remaining.NOTHING && (setup.keys().isPresent() || setup.undoes().isPresent());
    MachineSurvey survey =
        found.with(work).with(willStart ? member.planPreparation() : MachinePreparation.NONE);
    boolean lacksSnapshot = setup.resumes().filter(plan -> lacksSnapshot(plan, survey)).isPresent();
    surveyed = Optional.of(lacksSnapshot ? survey.withoutSnapshot() : survey);
    return surveyed.get();
  }

  private boolean resumes(RecoveryPlan plan, MachineSurvey survey) {
    // The survey has counted data in place that another plan for the same cluster has put there.
    return survey.remaining() != Remaining.EVERYTHING
        || stored()
            .filter(last -> last.hasReached(plan, Stage.BEGUN))
            .filter(
                last ->
                    reached(Stage.STOPPING) || last.installation().equals(survey.installation()))
            .isPresent();
  }

  /** A member needs the point's data for its restore, and again for its proof. */
  private boolean lacksSnapshot(RecoveryPlan plan, MachineSurvey survey) {
    return survey.installation().hasMember()
        && !(resumes(plan, survey) && (reached(Stage.PROVED) || Files.exists(state.received())));
  }

  private Remaining remaining(Optional<Journal> resumed, MachineSurvey found) throws IOException {
    if (resumed.isEmpty() || !hasInstalled()) {
      return Remaining.EVERYTHING;
    }
    if (resumed.get().stage() == Stage.DONE) {
      return Remaining.NOTHING;
    }
    boolean changesFiles =
        !found.files().addedKeys().isEmpty()
            || (member.replacesAllFiles() && !found.files().replaced().isEmpty());
    return changesFiles ? Remaining.FILES : Remaining.START;
  }

  /** A reboot starts the member on the new data, also if the journal has not caught up. */
  private boolean hasInstalled() throws IOException {
    return journal().hasReached(journal().plan(), Stage.STARTING)
        || (journal().stage() == Stage.STOPPING && swap().progress() == Progress.INSTALLED);
  }

  /** The directory of a recovery here, also once the journal is that of its undo. */
  private Optional<String> asideOf(RecoveryPlan undone) {
    return stored()
        .flatMap(
            last ->
                last.standsFor(undone)
                    ? Optional.of(last.aside())
                    : last.undoneAside()
                        .filter(any -> last.plan().undoes().equals(Optional.of(undone))));
  }

  @Override
  public List<PeerStatus> findRunning(List<MemberList.Entry> others)
      throws IOException, InterruptedException {
    Peers peers = member.peers();
    return Stream.concat(peers.askOwnMember().stream(), peers.probe(others).stream()).toList();
  }

  private DataPlace inUse() {
    return DataPlace.inUse(machine, surveyed.orElseThrow().installation());
  }

  private DataPlace place(Optional<RecoveryPlan> before) throws IOException {
    Optional<String> aside = before.flatMap(this::asideOf);
    if (aside.isEmpty()) {
      return inUse();
    }
    return aside.get().equals(journal().aside())
        ? swap().oldPlace()
        : DataReplacement.of(machine, installation(), aside.get(), Optional.empty()).oldPlace();
  }

  @Override
  public Optional<MemberData> inspect(Optional<RecoveryPlan> before) throws IOException {
    return member.inspect(place(before));
  }

  @Override
  public long storedRevision() {
    long revision = member.storedRevision(inUse());
    try {
      return stored().filter(Journal::underWay).isPresent() && swap().isHalfDone()
          ? Math.max(revision, member.storedRevision(swap().oldPlace()))
          : revision;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public long revisionAbove(long known) {
    long stored = storedRevision();
    return stored > known ? stored : member.revisionAbove(inUse(), known);
  }

  @Override
  public Optional<AuthState> storedAuth(Optional<RecoveryPlan> before) throws IOException {
    return member.storedAuth(place(before));
  }

  @Override
  public List<OutageJournalHost.Folder> findOutageJournals(List<JournalLocation> recorded)
      throws IOException {
    return new OutageJournalFiles(machine).findOutageJournals(recorded);
  }

  @Override
  public byte[] readOutageJournal(String file, long offset) throws IOException {
    return new OutageJournalFiles(machine).readOutageJournal(file, offset);
  }

  @Override
  public MemberExport export(Optional<RecoveryPlan> before)
      throws IOException, InterruptedException {
    return member.export(place(before), state.exported());
  }

  /** The snapshot that {@link #export} has written, in this run or an earlier one. */
  Path exported() {
    return state.exported();
  }

  @Override
  public long exportedBytes() throws IOException {
    return Files.size(state.exported());
  }

  @Override
  public Optional<BackendQuota> quota() throws IOException, InterruptedException {
    return member.quota();
  }

  @Override
  public byte[] readExport(long offset) throws IOException {
    if (Files.notExists(state.exported())) {
      throw new LodestoneException(
          "the data that this plan restores are no longer on " + machine.hostName(),
          "recover from a backup instead; if that is refused, undo this recovery first");
    }
    try (InputStream in = Files.newInputStream(state.exported())) {
      in.skipNBytes(offset);
      return in.readNBytes(CHUNK_BYTES);
    }
  }

  @Override
  public void receive(long offset, byte[] bytes) throws IOException {
    Path partial = state.received().resolveSibling(state.received().getFileName() + ".partial");
    if (offset == 0) {
      RootFiles.deleteIfExists(partial);
      RootFiles.append(partial, new byte[0]);
    }
    if (bytes.length > 0) {
      RootFiles.append(partial, bytes);
      return;
    }
    // The proof reads it again, perhaps after a reboot.
    try (FileChannel file = RootFiles.open(partial, StandardOpenOption.WRITE)) {
      file.force(true);
    }
    RootFiles.move(partial, state.received());
    RootFiles.syncDirectory(state.path());
  }

  @Override
  public boolean begin(RecoveryPlan plan, String name, boolean replacesRunning)
      throws IOException, InterruptedException {
    MachineSurvey survey = surveyed.orElseThrow();
    Installation installation = survey.installation();
    if (!resumes(plan, survey)) {
      boolean stopped = stored().filter(Journal::hasStoppedServices).isPresent();
      Optional<String> undoneAside = plan.undoes().flatMap(this::asideOf);
      giveUpEarlierRun();
      RootFiles.deleteIfExists(state.received());
      Journal first =
          new Journal(
              Journal.VERSION,
              plan,
              installation,
              name,
              DataSwap.unusedAside(machine, installation, time.now()),
              replacesRunning,
              undoneAside,
              Optional.empty(),
              stopped ? Stage.STOPPING : Stage.BEGUN,
              Optional.empty(),
              time.now());
      state.write(first);
      steps = Optional.of(new JournaledSteps<>(locked, first));
    } else if (replacesRunning && !journal().replacesRunning()) {
      steps().save(journal().replacingRunning());
    }
    if (journal().stage() == Stage.STOPPING && hasInstalled()) {
      finishSwap(swap()::confirmInstalled);
    }
    if (needsStop()) {
      steps().prepare();
    }
    return lacksSnapshot(plan, survey);
  }

  /** Leaves one whole copy of the data in place, so that the next run can be undone. */
  private void giveUpEarlierRun() throws IOException, InterruptedException {
    if (stored().filter(Journal::underWay).isEmpty()) {
      return;
    }
    if (swap().isHalfDone()) {
      steps().record(Stage.UNDOING);
      member.stop(installation());
      swap().revert();
    } else if (swap().progress().isBefore(Progress.SET_ASIDE)) {
      swap().revert();
    }
  }

  @Override
  @CanIgnoreReturnValue
  public List<String> stage() throws IOException, InterruptedException {
    List<String> warnings = new ArrayList<>();
    if (reached(Stage.STARTING)) {
      return warnings;
    }
    steps()
        .stage(
            staged -> {
              if (installation().hasMember()) {
                member.write(staged, journal().plan(), journal().member(), source());
                staged.shortage(member.quota(), journal().member()).ifPresent(warnings::add);
              }
            });
    // The restore may have taken minutes, and the stop comes next.
    member.planPreparation().requireNoProblems();
    return warnings;
  }

  private boolean needsStop() {
    return surveyed.orElseThrow().remaining().stopsServices();
  }

  @Override
  public void stop() throws IOException, InterruptedException {
    if (!needsStop()) {
      return;
    }

    if (!reached(Stage.STOPPING)) {
      steps().record(Stage.STOPPING);
    }
    state.deleteRejoinJournal();
    steps().stop();
  }

  @Override
  public void replace() throws IOException, InterruptedException {
    if (!needsStop()) {
      return;
    }
    if (journal().undoneAside().isPresent()) {
      FileRestore.undo(machine, state.replacedFiles(journal().undoneAside().get()));
    }
    steps().putFilesBack();
    finishSwap(swap()::install);
  }

  private void finishSwap(JournaledSteps.Work install) throws IOException, InterruptedException {
    steps()
        .complete(
            Stage.STARTING,
            () -> {
              install.run();
              Platforms.of(installation()).completeData(inUse().data(), journal().member());
            });
  }

  @Override
  public void startMember() throws IOException, InterruptedException {
    if (!reached(Stage.DONE)) {
      member.start();
    }
  }

  @Override
  public Optional<String> probe() {
    return reached(Stage.DONE) ? Optional.empty() : member.probe();
  }

  @Override
  public HashProof prove() throws IOException, InterruptedException {
    steps()
        .complete(
            Stage.PROVED,
            () -> steps().amend(journal().withProof(member.prove(journal().plan(), source()))));
    return journal().proof().orElseThrow();
  }

  @Override
  public String memberLog() throws IOException, InterruptedException {
    return member.recentLog();
  }

  @Override
  public List<Remark> startDependents(Duration timeout) throws IOException, InterruptedException {
    List<Remark> remarks = new ArrayList<>();
    if (!reached(Stage.DONE)) {
      steps().startDependents(journal().undoneAside(), DeletedNodes.NONE, timeout, remarks::add);
    }
    return remarks;
  }

  @Override
  public void startAgent() throws IOException, InterruptedException {
    member.startAgent();
  }

  @Override
  public boolean startStoppedAgent() throws IOException, InterruptedException {
    return member.startStoppedAgent();
  }

  @Override
  public boolean exceedsQuota() throws IOException, InterruptedException {
    Optional<BackendQuota> quota = member.quota();
    Path database = inUse().database();
    if (quota.isEmpty() || Files.notExists(database)) {
      return false;
    }
    // A running member reserves space at the file's end, which the quota does not count.
    try (BoltFile file = BoltFile.open(database)) {
      return quota.get().isExceededBy(file.databaseBytes());
    }
  }

  @Override
  public void installRepair() throws IOException, InterruptedException {
    member.installRepair();
  }

  @Override
  public boolean runsAgent() throws IOException {
    return member.runsAgent();
  }

  @Override
  public Journal finish() throws IOException, InterruptedException {
    steps().complete(Stage.DONE, this::deleteSnapshots);
    return journal();
  }

  private void deleteSnapshots() throws IOException {
    RootFiles.deleteIfExists(state.received());
    if (journal().plan().undoes().isPresent()) {
      RootFiles.deleteIfExists(state.exported());
    }
  }

  @Override
  public void bringBack() throws IOException, InterruptedException {
    if (!reached(Stage.STOPPING)) {
      swap().revert();
      RootFiles.deleteIfExists(state.received());
      steps().record(Stage.UNDONE);
    } else if (!reached(Stage.UNDOING)) {
      steps().record(Stage.UNDOING);
    }
    if (!reached(Stage.UNDONE)) {
      steps().revert();
    }
  }

  @Override
  public Journal finishUndo() throws IOException, InterruptedException {
    steps()
        .complete(
            Stage.UNDONE,
            () -> {
              member.startAsBefore(installation());
              RootFiles.deleteIfExists(state.received());
            });
    return journal();
  }

  /** Returns whether a rejoin has stopped the member, and has not added its successor yet. */
  boolean hasInterruptedRejoin() throws IOException {
    return state.rejoinJournal().filter(RejoinJournal::canBeCancelled).isPresent();
  }

  void cancelRejoin() throws IOException, InterruptedException {
    locked.cancelRejoin(state.rejoinJournal().orElseThrow().installation());
  }

  private JournaledSteps<Stage, Journal> steps() {
    return steps.orElseThrow();
  }

  /** The journal of the last recovery, which is this one after {@link #begin}. */
  private Optional<Journal> stored() {
    return steps.map(JournaledSteps::journal);
  }

  private Journal journal() {
    return steps().journal();
  }

  private DataReplacement swap() {
    return steps().swap();
  }

  private Installation installation() {
    return journal().installation();
  }

  private boolean reached(Stage stage) {
    return journal().reached(stage);
  }

  @Override
  public void close() throws IOException {
    locked.close();
  }
}
