package io.lodestone.repository.inspections;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.IdempotentCreate;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.chain.LineageObjectNames;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.format.SealedObject;
import io.lodestone.repository.notes.Notes;
import io.lodestone.repository.objects.ObjectNames;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.remedy.RepositoryRemedy;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Stores the findings of a lineage's last inspections, one object for each run. No backup depends
 * on them. Records are numbered in the order in which they were added, so a wrong clock cannot
 * displace newer ones. Thread-safe; several processes may add records at once.
 */
public final class InspectionRecords {
  private static final int KEPT = 100;
  private static final int MAX_CONTENT_BYTES = 1 << 20;

  private final Repository repository;
  private final ObjectStore store;
  private final ContentCipher cipher;
  private final LineageObjectNames names;

  public InspectionRecords(Repository repository, Lineage lineage) {
    this.repository = repository;
    this.store = repository.store();
    this.cipher = repository.cipher();
    this.names = new LineageObjectNames(lineage.toString());
  }

  /**
   * Stores the findings of one run of inspections, 1 MiB at most, and deletes the oldest records
   * beyond 100. The record is durable when this returns. It is encrypted if there is a keyset.
   */
  public void add(ByteString findings) throws IOException {
    repository.requireKeys();
    if (findings.size() > MAX_CONTENT_BYTES) {
      throw new LodestoneException(
              "findings of " + findings.size() + " bytes cannot be stored: the limit is 1 MiB",
              "inspect the cluster directly to see them")
          .remediedBy(RepositoryRemedy.INSPECT);
    }
    List<String> older = newestFirst();
    long last = older.isEmpty() ? 0 : names.numberOf(names.inspections(), older.get(0)).getAsLong();
    String name = names.inspection(last + 1, ThreadLocalRandom.current().nextLong());
    // The name is random, so no other writer has taken it.
    boolean unused =
        IdempotentCreate.create(
            store, name, SealedObject.inspection(cipher, name, findings).bytes());
    for (String surplus : older.subList(Math.min(KEPT - 1, older.size()), older.size())) {
      store.delete(surplus);
    }
  }

  public List<String> newestFirst() throws IOException {
    return Lists.reverse(
        ObjectNames.list(store, names.inspections()).stream().filter(names::isInspection).toList());
  }

  /** The findings in one of {@link #newestFirst}; empty if the record was deleted meanwhile. */
  public Optional<ByteString> read(String name) throws IOException {
    try {
      return Notes.readSealed(store, cipher, name);
    } catch (LodestoneException e) {
      // The readers of a repository in the clear have no keyset, even if one inspection had one.
      if (e.remedies().contains(RepositoryRemedy.NAME_KEYSET) && !repository.root().isEncrypted()) {
        return Optional.empty();
      }
      throw e;
    }
  }
}
