package io.lodestone.repository.storage;

import io.lodestone.api.Harm;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.remedy.RepositoryRemedy;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Says where a new repository must be encrypted. Whatever creates a repository for a user asks this
 * first. A repository is new until it has a lineage, so an existing plain backup always goes on.
 */
@NullMarked
public enum EncryptionRule {
  /** In a bucket. A folder may be plain. */
  BUCKETS,

  /** In a folder too, because the machine or the agent has a keyset, or may have one. */
  EVERYWHERE;

  /** Returns whether the store has no backup yet. */
  public static boolean isNew(ObjectStore store) throws IOException {
    return Repository.lineagesIn(store).isEmpty();
  }

  /** Returns whether the store's repository refuses writers without a keyset. */
  public static boolean isEncrypted(ObjectStore store) throws IOException {
    return new RepositoryRoot(store).isEncrypted();
  }

  /** Returns the harm of writing backups into the store with these keys. Changes nothing. */
  public List<Harm> harms(ObjectStore store, ContentCipher cipher) throws IOException {
    if (cipher.newest().isPresent() || !appliesTo(store)) {
      return List.of();
    }
    return List.of(
        new Harm(
            Harm.Kind.LOST_ENCRYPTION,
            "the new repository at " + store.location() + " would not be encrypted" + reason(store),
            "give it a keyset",
            RepositoryRemedy.NAME_KEYSET,
            RepositoryRemedy.MAKE_KEYSET));
  }

  /** Returns the same for a copy, which is encrypted exactly if its original is. */
  public List<Harm> harmsOfCopy(Repository original, ObjectStore copy) throws IOException {
    if (!appliesTo(copy) || !hasPlainLineage(original)) {
      return List.of();
    }
    return List.of(
        new Harm(
            Harm.Kind.LOST_ENCRYPTION,
            "the new copy at "
                + copy.location()
                + " would not be encrypted, because its original is not",
            "encrypt the original first"));
  }

  private static boolean hasPlainLineage(Repository repository) throws IOException {
    List<Lineage> lineages = repository.lineages();
    return !lineages.isEmpty() && !isEncrypted(repository.log(lineages.get(0)).store());
  }

  private boolean appliesTo(ObjectStore store) throws IOException {
    return (this == EVERYWHERE || ObjectStores.isRemote(store.location()))
        && !isEncrypted(store)
        && isNew(store);
  }

  private static String reason(ObjectStore store) {
    return ObjectStores.isRemote(store.location())
        ? ", so whoever can read the bucket could read all keys and values"
        : ", although other backups of this machine may be";
  }
}
