package io.lodestone.repository.storage;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.LineageObjectNames;
import io.lodestone.repository.files.FileSets;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.notes.Origins;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ReadCachingStore;
import io.lodestone.repository.remedy.RepositoryRemedy;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** The store of an open repository, with its keys and format version. Thread-safe. */
@NullMarked
public record RepositoryStorage(ObjectStore store, ContentCipher cipher, RepositoryRoot root) {
  /** All lineages in a store, by cluster and timeline. Costs one request for each. */
  public static List<Lineage> lineagesIn(ObjectStore store) throws IOException {
    List<Lineage> lineages = new ArrayList<>();
    Origins origins = new Origins(store, ContentCipher.NONE);
    for (String folder : store.listFolder(LineageObjectNames.ROOT).folders()) {
      String name = folder.substring(LineageObjectNames.ROOT.length(), folder.length() - 1);
      if (origins.exists(name)) {
        lineages.add(Lineage.parse(name).orElseThrow());
      }
    }
    return lineages.stream().sorted().toList();
  }

  public List<Lineage> lineages() throws IOException {
    return lineagesIn(store);
  }

  public Optional<Lineage> newest(long clusterId) throws IOException {
    return lineages().stream()
        .filter(lineage -> lineage.clusterId() == clusterId)
        .reduce((older, newer) -> newer);
  }

  public FileSets fileSets() {
    return new FileSets(store, cipher);
  }

  public Origins origins() {
    return new Origins(store, cipher);
  }

  public EntryLog log(Lineage lineage) {
    return new EntryLog(store, cipher, lineage.toString());
  }

  /**
   * Raises the format version, so that a program that knows no spans reports this, and does not
   * miss the entries.
   */
  public void announceSpans() throws IOException {
    root.announce(RepositoryRoot.SPAN_VERSION);
  }

  /**
   * Raises the format version if contents are encrypted. A program that cannot decrypt then reports
   * this, and nobody adds contents in the clear from now on.
   */
  public void announceContents() throws IOException {
    requireKeys();
    if (cipher.newest().isPresent()) {
      root.announce(RepositoryRoot.ENCRYPTED_VERSION);
    }
  }

  public void requireKeys() throws IOException {
    if (cipher.newest().isEmpty() && root.isEncrypted()) {
      throw new LodestoneException(
              "the repository at " + store.location() + " is encrypted, and no keyset was given",
              "provide the keyset that it was written with")
          .remediedBy(RepositoryRemedy.NAME_KEYSET);
    }
  }

  /** A view of the store that repeats no request for a header or a small object. */
  public ObjectStore cachingStore() {
    return new ReadCachingStore(store, LineageObjectNames::isKeyIndexPrefix);
  }
}
