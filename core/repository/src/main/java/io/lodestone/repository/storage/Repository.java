package io.lodestone.repository.storage;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.chain.LineageObjectNames;
import io.lodestone.repository.files.FileSets;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.notes.ConfiguredCluster;
import io.lodestone.repository.notes.DamageListener;
import io.lodestone.repository.notes.Origins;
import io.lodestone.repository.notes.SecondRepositories;
import io.lodestone.repository.objects.BallotStore;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ReadAheadStore;
import io.lodestone.repository.objects.ReadCachingStore;
import io.lodestone.repository.remedy.RepositoryRemedy;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A backup repository in an object store. It holds the backups of any number of clusters, with one
 * log for each {@link Lineage}. Thread-safe; closing the repository closes the store.
 *
 * <p>A feature takes the repository, or the {@linkplain #log log} of one lineage:
 *
 * <pre>{@code
 * Lineage lineage = new LineageResolver(repository, clock).current();
 * BackupVerdict verdict = BackupVerdict.read(repository, lineage);
 * RestorePlan plan = new RepositorySource(repository, lineage).at(revision).plan();
 * new Marks(repository.log(lineage)).add(revision, clock);
 * }</pre>
 */
public final class Repository implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Repository.class);

  private final ObjectStore store;
  private final ContentCipher cipher;

  private final RepositoryRoot root;
  private final SecondRepositories copies;
  private final Consumer<String> warnings;
  private final DamageListener damage;
  private final Optional<ConfiguredCluster> cluster;

  private Repository(
      ObjectStore store,
      ContentCipher cipher,
      SecondRepositories copies,
      Consumer<String> warnings,
      Optional<ConfiguredCluster> cluster) {
    this.cluster = cluster;
    this.store = store;
    this.cipher = cipher;
    this.root = new RepositoryRoot(store);
    this.copies = copies;
    this.warnings = warnings;
    this.damage = new DamageListener(warnings);
  }

  private Repository(ObjectStore store, ContentCipher cipher) {
    this(
        store,
        cipher,
        new SecondRepositories(store),
        warning -> LOG.atWarn().log(warning),
        Optional.empty());
  }

  /**
   * Opens a repository without encryption keys. Fails with a LodestoneException if there is none.
   */
  public static Repository open(ObjectStore store) throws IOException {
    return open(store, ContentCipher.NONE);
  }

  /** Opens a repository. Fails with a LodestoneException and a hint if there is none. */
  public static Repository open(ObjectStore store, ContentCipher cipher) throws IOException {
    Repository repository = new Repository(new ReadAheadStore(store), cipher);
    repository
        .root
        .check()
        .ifPresent(
            found ->
                LOG.atWarn()
                    .addKeyValue("reason", found.message())
                    .log("reading the backups without repository.json; an agent will rewrite it"));
    return repository.inRecordedMode();
  }

  /** Opens a repository, or creates an empty one, without encryption keys. */
  public static Repository openOrCreate(ObjectStore store) throws IOException {
    return openOrCreate(store, ContentCipher.NONE);
  }

  /** Opens a repository, or creates an empty one, which is durable when this returns. */
  public static Repository openOrCreate(ObjectStore store, ContentCipher cipher)
      throws IOException {
    Repository repository = new Repository(new ReadAheadStore(store), cipher);
    repository.repairRoot();
    return repository.inRecordedMode();
  }

  /** Whether the store holds a repository, however damaged. */
  public static boolean exists(ObjectStore store) throws IOException {
    return store.size(RepositoryRoot.NAME).isPresent() || !lineagesIn(store).isEmpty();
  }

  /** The lineages in a store that may hold no repository. */
  public static List<Lineage> lineagesIn(ObjectStore store) throws IOException {
    return new Origins(store, ContentCipher.NONE).lineages();
  }

  /** Once one writer has chosen ballots, all use them, whatever their address says. */
  private Repository inRecordedMode() {
    return root.asksForBallots() && !store.usesBallots()
        ? new Repository(new BallotStore(store), cipher)
        : this;
  }

  /** Writes {@code repository.json} again if it is missing or damaged. Costs one request if not. */
  public void repairRoot() throws IOException {
    root.createOrRepair(features());
  }

  private Set<Feature> features() {
    return cipher.newest().isPresent() ? Set.of(Feature.ENCRYPTION) : Set.of();
  }

  /**
   * A view that passes its warnings to {@code warnings}, instead of the log: about damage that a
   * reader avoids, and about the choice of a lineage. Closing one of the two closes both.
   */
  public Repository warningTo(Consumer<String> warnings) {
    return new Repository(store, cipher, copies, warnings, cluster);
  }

  /**
   * A view in which a {@code LineageResolver} chooses only among the lineages of this cluster, if
   * one is given. Closing one of the two closes both.
   */
  public Repository forCluster(Optional<ConfiguredCluster> configured) {
    return new Repository(store, cipher, copies, warnings, configured);
  }

  /**
   * Lets readers take damaged objects from this second repository, instead of those that its copies
   * have recorded. It is closed with this repository.
   */
  public void addSecondRepository(ObjectStore second) {
    copies.add(second);
  }

  /**
   * A view for one short query, which repeats no request for a header or a small object. Nothing
   * that it has read may be changed through it. It shares this repository's store, and need not be
   * closed.
   */
  public Repository withReadCache() {
    return new Repository(
        new ReadCachingStore(store, LineageObjectNames::isKeyIndexPrefix),
        cipher,
        copies,
        warnings,
        cluster);
  }

  /**
   * The same repository for one report or one reading of its present state, which asks a bucket
   * nothing twice. It does not see later changes. Close only the original.
   */
  public Repository forReport() {
    return new Repository(ReadCachingStore.forReport(store), cipher, copies, warnings, cluster);
  }

  /** The same repository with other keys. Close only the original. */
  public Repository withCipher(ContentCipher other) {
    return new Repository(store, other, copies, warnings, cluster);
  }

  public ObjectStore store() {
    return store;
  }

  public ContentCipher cipher() {
    return cipher;
  }

  public RepositoryRoot root() {
    return root;
  }

  public Consumer<String> warnings() {
    return warnings;
  }

  public DamageListener damage() {
    return damage;
  }

  /** The cluster that {@link #forCluster} has named. */
  public Optional<ConfiguredCluster> cluster() {
    return cluster;
  }

  /** The repository's address, without credentials. */
  public String location() {
    return store.location();
  }

  /** All lineages, by cluster and timeline. Costs one request for each. */
  public List<Lineage> lineages() throws IOException {
    return origins().lineages();
  }

  /** The newest timeline of a cluster. */
  public Optional<Lineage> newest(long clusterId) throws IOException {
    return lineages().stream()
        .filter(lineage -> lineage.clusterId() == clusterId)
        .reduce((older, newer) -> newer);
  }

  /** Whether the next timeline of a lineage's cluster was begun. Costs one request. */
  public boolean hasNextTimeline(Lineage lineage) throws IOException {
    // Two of these cost less than one listing. The first entry may have expired.
    LineageObjectNames next = log(lineage.nextTimeline()).names();
    return store.size(next.writer()).isPresent() || store.size(next.entry(1)).isPresent();
  }

  /** Whether the newest point of a lineage was stored encrypted. */
  public boolean isEncrypted(Lineage lineage) throws IOException {
    return root.isEncrypted(log(lineage));
  }

  /** The log of a lineage in this repository alone. */
  public EntryLog log(Lineage lineage) {
    return new EntryLog(store, cipher, lineage);
  }

  /** The log of a lineage, which reads from a second repository what is damaged in this one. */
  public EntryLog mirroredLog(Lineage lineage) {
    return copies.mirror(log(lineage), damage, warnings);
  }

  public Origins origins() {
    return new Origins(store, cipher);
  }

  /** The certificates and settings that agents keep of their machines. */
  public FileSets fileSets() {
    return new FileSets(store, cipher);
  }

  /**
   * Raises the format version to one that writers use. With a keyset, nobody can add contents in
   * the clear from now on.
   */
  public void announceContents() throws IOException {
    requireKeys();
    root.require(features());
  }

  /** Fails if the repository is encrypted, and was opened without a keyset. */
  public void requireKeys() throws IOException {
    if (cipher.newest().isEmpty() && root.isEncrypted()) {
      throw new LodestoneException(
              "the repository at " + store.location() + " is encrypted, and no keyset was given",
              "provide the keyset that it was written with")
          .remediedBy(RepositoryRemedy.NAME_KEYSET);
    }
  }

  @Override
  public void close() {
    store.close(); // first, since it ends the read-ahead, which may also read the copies
    copies.close();
  }
}
