package io.lodestone.restore.archive;

import io.lodestone.api.Consent;
import io.lodestone.api.Harm;
import io.lodestone.api.Plan;
import io.lodestone.api.RedactedAddresses;
import io.lodestone.api.Target;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.storage.EncryptionRule;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * A repository that backups are written into, and that need not exist yet. The address of a
 * snapshot is refused. Immutable; {@link RepositoryOrSnapshot#toWrite} makes one.
 *
 * @param credentials empty to take those in the environment
 * @param creates whether a missing repository is created, instead of reported
 */
@NullMarked
public record BackupDestination(
    String address,
    Optional<ObjectStoreCredentials> credentials,
    ContentCipher cipher,
    EncryptionRule encryption,
    boolean creates) {

  public BackupDestination withKeyset(ContentCipher keyset) {
    return new BackupDestination(address, credentials, keyset, encryption, creates);
  }

  /** Returns the plan of writing here. Changes nothing. */
  public Plan plan() throws IOException {
    try (ObjectStore store = openStore()) {
      return new Plan.Simple(List.of(new Target.Backup(store.location())), harms(store));
    }
  }

  /** Opens the repository after it was written. */
  public Repository open() throws IOException {
    return RepositoryOrSnapshot.open(openStore(), store -> Repository.open(store, cipher));
  }

  /** Opens the repository, or creates it if the consent covers the harm of that. */
  public Repository openOrCreate(Consent consent) throws IOException {
    return openOrCreate(openStore(), consent);
  }

  /** The same on a store that {@linkplain ObjectStores#openReconnecting reconnects}. */
  public Repository openForBackup(Consent consent) throws IOException {
    return openOrCreate(
        refusingSnapshot(ObjectStores.openReconnecting(address, credentials)), consent);
  }

  private Repository openOrCreate(ObjectStore opened, Consent consent) throws IOException {
    return RepositoryOrSnapshot.open(
        opened,
        store -> {
          consent.require(harms(store));
          return Repository.openOrCreate(store, cipher);
        });
  }

  private List<Harm> harms(ObjectStore store) throws IOException {
    if (!creates) {
      RepositoryOrSnapshot.requireExisting(store);
    }
    return encryption.harms(store, cipher);
  }

  private ObjectStore openStore() {
    return refusingSnapshot(ObjectStores.open(address, credentials));
  }

  private ObjectStore refusingSnapshot(ObjectStore store) {
    return new SnapshotDetectingStore(store, address, credentials);
  }

  @Override
  public String toString() {
    return RedactedAddresses.text(address);
  }
}
