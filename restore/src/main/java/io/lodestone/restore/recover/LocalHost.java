package io.lodestone.restore.recover;

import io.grpc.Status;
import io.lodestone.etcdfile.member.LogEnd;
import io.lodestone.repository.MemberList;
import io.lodestone.restore.DataDirectories;
import io.lodestone.restore.Restore;
import io.lodestone.restore.RestoreSource;
import io.lodestone.restore.RestoreTarget;
import io.lodestone.restore.RevisionBump;
import io.lodestone.restore.machine.AgentFiles;
import io.lodestone.restore.machine.AgentUnit;
import io.lodestone.restore.machine.FileRestore;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.Service;
import io.lodestone.restore.recover.Journal.Stage;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.InPlaceDirectory;
import io.lodestone.revisions.files.PrivateFiles;
import io.lodestone.revisions.files.ScratchDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Does the steps of a recovery on the machine that this program runs on. Confined to one thread.
 */
final class LocalHost implements RecoveryHost {
  static final int CHUNK_BYTES = 2 << 20;

  private final Machine machine;
  private final Optional<RestoreTarget.StoreFormat> storeFormat;
  private final Clock clock;
  private final StateDirectory state;
  private final ScratchDirectory scratch;
  private Optional<Journal> journal;
  private Optional<Surveyed> surveyed = Optional.empty();
  private Optional<Restore> source = Optional.empty();

  private record Surveyed(MemberSetup setup, MemberProbe probe) {
    Installation installation() {
      return setup.installation();
    }
  }

  private LocalHost(
      Machine machine,
      Optional<RestoreTarget.StoreFormat> storeFormat,
      Clock clock,
      StateDirectory state)
      throws IOException {
    this.machine = machine;
    this.storeFormat = storeFormat;
    this.clock = clock;
    this.state = state;
    this.journal = state.journal();
    this.scratch = ScratchDirectory.create(state.path(), "scratch");
  }

  static LocalHost open(
      Machine machine, Optional<RestoreTarget.StoreFormat> storeFormat, Clock clock)
      throws IOException, InterruptedException {
    StateDirectory state = StateDirectory.open(machine);
    try {
      return new LocalHost(machine, storeFormat, clock, state);
    } catch (IOException | RuntimeException e) {
      state.close();
      throw e;
    }
  }

  /** Reads this source directly, instead of a snapshot that was received. */
  void use(Restore restore) {
    source = Optional.of(restore);
  }

  private Restore source() {
    Restore restore =
        source.orElseGet(() -> Restore.from(RestoreSource.snapshotFile(state.received())));
    return journal().plan().dropsLeasedKeys() ? restore.withoutLeasedKeys() : restore;
  }

  @Override
  public Status status() {
    return new Status(machine.hostName(), journal);
  }

  @Override
  public Survey survey(Setup setup) throws IOException, InterruptedException {
    Optional<Journal> unfinished = journal.filter(Journal::hasStoppedServices);
    Optional<Installation> rejoining =
        state.rejoinJournal().filter(RejoinJournal::underWay).map(RejoinJournal::installation);
    MemberSetup found =
        MemberSetup.find(
            machine,
            unfinished.filter(last -> state.isReplacingFiles(last.aside())).isPresent()
                ? setup.replacingFiles()
                : setup,
            unfinished.map(Journal::installation).or(() -> rejoining),
            scratch.path());
    surveyed = Optional.of(new Surveyed(found, found.probe(setup.login())));
    return new Survey(found.installation(), found.changes());
  }

  @Override
  public List<PeerStatus> findRunning(List<MemberList.Entry> others)
      throws IOException, InterruptedException {
    return surveyed.orElseThrow().probe().findRunning(others);
  }

  private SurvivingMember survivor() {
    return new SurvivingMember(machine, surveyed.orElseThrow().installation());
  }

  @Override
  public Optional<LogEnd> logEnd() throws IOException {
    return survivor().logEnd();
  }

  @Override
  public long storedRevision() {
    return survivor().storedRevision();
  }

  @Override
  public Export export() throws IOException, InterruptedException {
    return survivor().export(state.exported(), scratch.path());
  }

  /** The snapshot that {@link #export} has written, in this run or an earlier one. */
  Path exported() {
    return state.exported();
  }

  @Override
  public byte[] readExport(long offset) throws IOException {
    try (InputStream in = Files.newInputStream(state.exported())) {
      in.skipNBytes(offset);
      return in.readNBytes(CHUNK_BYTES);
    }
  }

  @Override
  public void receive(long offset, byte[] bytes) throws IOException {
    if (offset == 0) {
      Files.deleteIfExists(state.received());
      PrivateFiles.createFile(state.received());
    }
    Files.write(state.received(), bytes, StandardOpenOption.APPEND);
  }

  @Override
  public void begin(RecoveryPlan plan, String member) throws IOException {
    if (journal
        .filter(last -> last.plan().equals(plan) && last.stage() != Stage.UNDONE)
        .filter(
            last ->
                reached(Stage.STOPPING)
                    || last.installation().equals(surveyed.orElseThrow().installation()))
        .isEmpty()) {
      if (journal.isPresent() && !reached(Stage.STOPPING)) {
        discardStaged();
      }
      Instant now = clock.instant();
      write(
          new Journal(
              Journal.VERSION,
              plan,
              surveyed.orElseThrow().installation(),
              member,
              DataSwap.asideAt(now),
              Stage.BEGUN,
              Optional.empty(),
              now));
    }
  }

  @Override
  public void stage() throws IOException, InterruptedException {
    if (reached(Stage.STAGED)) {
      return;
    }
    for (DataSwap swap : swaps()) {
      swap.prepare(installation().user());
    }
    source()
        .into(target())
        .withBump(RevisionBump.of(journal().plan().newRevision() - lastRevision()))
        .run();
    if (Files.exists(state.received())) {
      // The proof reads it again, perhaps after a reboot.
      try (FileChannel file = FileChannel.open(state.received(), StandardOpenOption.WRITE)) {
        file.force(true);
      }
    }
    for (DataSwap swap : swaps()) {
      InPlaceDirectory.giveToOwner(swap.directory(), swap.directory().resolve(swap.aside()));
    }
    advance(Stage.STAGED);
  }

  /** Dropping leased keys adds a revision to the point, but only if there are any. */
  private long lastRevision() throws IOException, InterruptedException {
    long revision = journal().plan().point().revision();
    if (journal().plan().dropsLeasedKeys()) {
      try (RevisionStream stream = source().openForNewCluster()) {
        for (StreamItem item = stream.next();
            !(item instanceof StreamItem.End);
            item = stream.next()) {
          if (item instanceof StreamItem.Complete end) {
            revision = end.revision();
          }
        }
      }
    }
    return revision;
  }

  private void discardStaged() throws IOException {
    for (DataSwap swap : swaps()) {
      swap.discardStaged();
    }
  }

  private RestoreTarget target() {
    List<DataSwap> swaps = swaps();
    if (installation().kind() == Installation.Kind.STORE) {
      return RestoreTarget.storeDirectory(
          swaps.get(0).staged(),
          storeFormat.orElseThrow(
              () -> new IllegalStateException("a store needs Recovery.withStoreFormat")));
    }
    DataDirectories member =
        RestoreTarget.dataDirectory(
            swaps.get(0).staged(), journal().member(), journal().plan().cluster());
    if (!journal().plan().raisesRaftIndex()) {
      member = member.withLowestRaftIndex();
    }
    return swaps.size() == 1 ? member : member.withWalDirectory(swaps.get(1).staged());
  }

  private List<DataSwap> swaps() {
    return DataSwap.of(machine, installation(), journal().aside());
  }

  @Override
  public void stop() throws IOException, InterruptedException {
    if (surveyed.orElseThrow().setup().replacesAll()) {
      state.recordReplacingFiles(journal().aside());
    }
    if (!reached(Stage.STOPPING)) {
      advance(Stage.STOPPING);
    }
    if (!reached(Stage.REPLACED)) {
      state.deleteRejoinJournal();
      stopServices();
    }
  }

  private void stopServices() throws IOException, InterruptedException {
    installation().stop(machine);
    for (DataSwap swap : swaps()) {
      swap.requireUnused();
    }
  }

  @Override
  public void replace() throws IOException {
    if (reached(Stage.REPLACED)) {
      return;
    }
    surveyed
        .orElseThrow()
        .setup()
        .files()
        .putBack(installation(), state.replacedFiles(journal().aside()));
    if (!reached(Stage.OLD_SET_ASIDE)) {
      for (DataSwap swap : swaps()) {
        swap.setOldAside();
      }
      advance(Stage.OLD_SET_ASIDE);
    }
    for (DataSwap swap : swaps()) {
      swap.installStaged();
    }
    Path name = swaps().get(0).directory().resolve("name");
    if (installation().kind().hasNameFile() && Files.notExists(name)) {
      DurableFiles.replace(name, journal().member());
    }
    advance(Stage.REPLACED);
  }

  @Override
  public void startMember() throws IOException, InterruptedException {
    if (!reached(Stage.DONE)) {
      installation().member().start(machine);
    }
  }

  @Override
  public Optional<String> probe() {
    return reached(Stage.DONE) ? Optional.empty() : surveyed.orElseThrow().probe().probe();
  }

  @Override
  public HashProof prove() throws IOException, InterruptedException {
    if (!reached(Stage.PROVED)) {
      HashProof proof =
          surveyed.orElseThrow().probe().prove(journal().plan(), source(), scratch.path());
      write(journal().proved(proof, clock.instant()));
    }
    return journal().proof().orElseThrow();
  }

  @Override
  public String memberLog() throws IOException, InterruptedException {
    return installation().member().recentLog(machine);
  }

  @Override
  public void startDependents(Duration timeout) throws IOException, InterruptedException {
    if (!reached(Stage.DONE)) {
      surveyed
          .orElseThrow()
          .setup()
          .startDependents(machine, state.replacedFiles(journal().aside()), timeout);
    }
  }

  @Override
  public void startAgent() throws IOException, InterruptedException {
    AgentUnit.of(machine, Path.of(AgentFiles.SETTINGS)).install();
  }

  @Override
  public boolean runsAgent() throws IOException {
    return machine.runsBackupAgent();
  }

  /** Returns whether the member has rejoined its cluster, or begun to, since its last recovery. */
  boolean hasRejoined() throws IOException {
    return state.rejoinJournal().isPresent() && journal.filter(Journal::underWay).isEmpty();
  }

  @Override
  public Journal finish() throws IOException, InterruptedException {
    if (!reached(Stage.DONE)) {

      Files.deleteIfExists(state.received());
      advance(Stage.DONE);
    }
    return journal();
  }

  @Override
  public void bringBack() throws IOException, InterruptedException {
    if (!reached(Stage.STOPPING)) {
      discardStaged();
      advance(Stage.OLD_BACK);
    } else if (!reached(Stage.UNDOING)) {
      // Until the old data are all aside, what is in place is old too.
      advance(reached(Stage.OLD_SET_ASIDE) ? Stage.UNDOING : Stage.NEW_SET_ASIDE);
    }
    if (reached(Stage.OLD_BACK)) {
      return;
    }
    stopServices();
    if (!reached(Stage.NEW_SET_ASIDE)) {
      for (DataSwap swap : swaps()) {
        swap.setNewAside();
      }
      advance(Stage.NEW_SET_ASIDE);
    }
    for (DataSwap swap : swaps()) {
      swap.bringOldBack();
    }
    FileRestore.undo(machine, state.replacedFiles(journal().aside()));
    advance(Stage.OLD_BACK);
  }

  @Override
  public Journal finishUndo() throws IOException, InterruptedException {
    if (!reached(Stage.UNDONE)) {
      for (Service service : installation().services()) {
        if (service.wanted()) {
          service.start(machine);
        }
      }
      Files.deleteIfExists(state.received());
      advance(Stage.UNDONE);
    }
    return journal();
  }

  private Journal journal() {
    return journal.orElseThrow();
  }

  private Installation installation() {
    return journal().installation();
  }

  private boolean reached(Stage stage) {
    return !journal().stage().isBefore(stage);
  }

  private void advance(Stage stage) throws IOException {
    write(journal().at(stage, clock.instant()));
  }

  private void write(Journal next) throws IOException {
    state.write(next);
    journal = Optional.of(next);
  }

  @Override
  public void close() throws IOException {
    try (state) {
      scratch.close();
    }
  }
}
