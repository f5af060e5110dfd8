package io.lodestone.repository;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.LineageObjectNames;
import io.lodestone.repository.files.FileSets;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.notes.Origins;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ReadCachingStore;
import io.lodestone.repository.remedy.RepositoryRemedy;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** The store of an open repository, with its keys and format version. Thread-safe. */
@NullMarked
record RepositoryStorage(ObjectStore store, ContentCipher cipher, RepositoryRoot root) {
  List<Lineage> lineages() throws IOException {
    return Lineage.listIn(store);
  }

  Optional<Lineage> newest(long clusterId) throws IOException {
    return lineages().stream()
        .filter(lineage -> lineage.clusterId() == clusterId)
        .reduce((older, newer) -> newer);
  }

  FileSets fileSets() {
    return new FileSets(store, cipher);
  }

  Origins origins() {
    return new Origins(store, cipher);
  }

  EntryLog log(Lineage lineage) {
    return new EntryLog(store, cipher, lineage.toString());
  }

  /**
   * Raises the format version, so that a program that knows no spans reports this, and does not
   * miss the entries.
   */
  void announceSpans() throws IOException {
    root.announce(RepositoryRoot.SPAN_VERSION);
  }

  /**
   * Raises the format version if contents are encrypted. A program that cannot decrypt then reports
   * this, and nobody adds contents in the clear from now on.
   */
  void announceContents() throws IOException {
    requireKeys();
    if (cipher.newest().isPresent()) {
      root.announce(RepositoryRoot.ENCRYPTED_VERSION);
    }
  }

  void requireKeys() throws IOException {
    if (cipher.newest().isEmpty() && root.isEncrypted()) {
      throw new LodestoneException(
              "the repository at " + store.location() + " is encrypted, and no keyset was given",
              "provide the keyset that it was written with")
          .remediedBy(RepositoryRemedy.NAME_KEYSET);
    }
  }

  /** A view of the store that repeats no request for a header or a small object. */
  ObjectStore cachingStore() {
    return new ReadCachingStore(store, LineageObjectNames::isKeyIndexPrefix);
  }
}
