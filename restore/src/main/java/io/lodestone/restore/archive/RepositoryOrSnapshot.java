package io.lodestone.restore.archive;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.format.UnauthenticatedException;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.storage.EncryptionRule;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.restore.access.ResolvedRepository;
import io.lodestone.restore.settings.AgentSettings;
import io.lodestone.revisions.files.ScratchDirectory;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the address of a repository, which may name a snapshot instead. Readers get a temporary
 * repository with that snapshot as its only base. Writers are refused. Telling the two apart costs
 * no request if the address is that of a repository.
 *
 * <p>Immutable: each method that takes a setting returns a new object.
 */
public final class RepositoryOrSnapshot {
  private static final Logger LOG = LoggerFactory.getLogger(RepositoryOrSnapshot.class);

  private final String address;
  private final Optional<ObjectStoreCredentials> credentials;
  private final ContentCipher cipher;
  private final UnaryOperator<SnapshotArchive> archives;
  private final Optional<AgentSettings.Cluster> saved;

  private RepositoryOrSnapshot(
      String address,
      Optional<ObjectStoreCredentials> credentials,
      ContentCipher cipher,
      UnaryOperator<SnapshotArchive> archives,
      Optional<AgentSettings.Cluster> saved) {
    this.address = address;
    this.credentials = credentials;
    this.cipher = cipher;
    this.archives = archives;
    this.saved = saved;
  }

  /** Takes an address of {@link ObjectStores} or of {@link SnapshotArchive}, and opens nothing. */
  public static RepositoryOrSnapshot at(String address) {
    return new RepositoryOrSnapshot(
        address, Optional.empty(), ContentCipher.NONE, UnaryOperator.identity(), Optional.empty());
  }

  /** Takes the address and the credentials that the settings have. */
  public static RepositoryOrSnapshot at(ResolvedRepository repository) {
    return new RepositoryOrSnapshot(
        repository.address(),
        repository.credentials(),
        ContentCipher.NONE,
        UnaryOperator.identity(),
        repository.saved());
  }

  /** Uses these credentials instead of those in the environment. */
  public RepositoryOrSnapshot withCredentials(ObjectStoreCredentials chosen) {
    return new RepositoryOrSnapshot(address, Optional.of(chosen), cipher, archives, saved);
  }

  /** Uses these keys for a repository's contents. */
  public RepositoryOrSnapshot withKeyset(ContentCipher keyset) {
    return new RepositoryOrSnapshot(address, credentials, keyset, archives, saved);
  }

  /** Applies settings, such as an age identity, if the address names a snapshot. */
  public RepositoryOrSnapshot withArchives(UnaryOperator<SnapshotArchive> configure) {
    return new RepositoryOrSnapshot(address, credentials, cipher, configure, saved);
  }

  /** Opens a repository. Fails with a {@link NotARepositoryException} for a snapshot. */
  public Repository open() throws IOException {
    return open(openStore(), store -> Repository.open(store, cipher));
  }

  /** Returns this place as one to write backups into. */
  public BackupDestination toWrite(EncryptionRule rule) {
    boolean creates = saved.map(AgentSettings.Cluster::createsRepository).orElse(true);
    return new BackupDestination(address, credentials, cipher, rule, creates);
  }

  /** Fails if the store has no repository: an empty place may be a disk that is not mounted. */
  public static void requireExisting(ObjectStore store) throws IOException {
    if (!Repository.exists(store)) {
      throw new LodestoneException(
          "the repository at "
              + store.location()
              + " is missing: it is not mounted, was deleted, or has another address",
          "put it back; to start a new backup there, set create-repository: true");
    }
  }

  /** Opens a repository, or else {@linkplain #openSnapshot the snapshot} at the address. */
  public Repository openToRead() throws IOException {
    try {
      return open();
    } catch (NotARepositoryException e) {
      return openSnapshot();
    }
  }

  /**
   * Imports the snapshot at the address into a private temporary repository. Closing the repository
   * deletes it, with whatever was written to it.
   */
  public Repository openSnapshot() throws IOException {
    SnapshotArchive archive = archive();
    LOG.atDebug()
        .addKeyValue("snapshot", archive.name())
        .log("importing into a temporary repository");
    try (UnpackedSnapshot snapshot = archive.unpackRecognized()) {
      SnapshotFacts facts = SnapshotFacts.read(snapshot);
      ScratchDirectory scratch = ScratchDirectory.create(archive.unpackDirectory(), "snapshot");
      return open(
          new TemporaryStore(scratch, archive.name()), store -> fill(store, snapshot, facts));
    }
  }

  /**
   * Returns the address as that of a snapshot. Fails if the keyset has to vouch for what is read,
   * since anyone who can write to a bucket can put a snapshot in the place of its repository.
   */
  public SnapshotArchive archive() {
    SnapshotArchive archive = SnapshotArchive.at(address);
    if (cipher.requiresAuthentication()) {
      throw new UnauthenticatedException(
          archive.name(),
          "this is a snapshot, not a repository. If you meant to read one, leave out the keyset,"
              + " or allow unauthenticated backups");
    }
    return archives.apply(credentials.map(archive::withCredentials).orElse(archive));
  }

  /**
   * Returns the store, for a caller that wraps it. Opening a {@link Repository} on it fails like
   * {@link #open}.
   */
  public ObjectStore openStore() {
    return new SnapshotDetectingStore(
        ObjectStores.open(address, credentials), address, credentials);
  }

  private static Repository fill(ObjectStore store, UnpackedSnapshot snapshot, SnapshotFacts facts)
      throws IOException {
    Repository repository = Repository.openOrCreate(store);
    try {
      ImportReport.Snapshot unused =
          ImportedLineages.read(repository, WriterSettings.DEFAULT).add(snapshot, facts);
      return repository;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("reading " + snapshot.name());
    }
  }

  interface Opening {
    Repository on(ObjectStore store) throws IOException;
  }

  /** The repository closes {@code store}, and so does a failure. */
  static Repository open(ObjectStore store, Opening opening) throws IOException {
    try {
      return opening.on(store);
    } catch (IOException | RuntimeException e) {
      store.close();
      throw e;
    }
  }
}
