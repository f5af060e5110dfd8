package io.lodestone.repository.copy;

import com.google.protobuf.ByteString;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.IdempotentCreate;
import io.lodestone.repository.chain.LineageObjectNames;
import io.lodestone.repository.chain.ObjectPrefetcher;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.PartReference;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.StoredObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies objects of a backup log into a copy of that log, byte by byte, for {@link LogCopy}. Each
 * object is read completely and checked before it is stored. Objects that the copy already has are
 * skipped. Confined to the copying thread; parts of entries are read and written on the threads of
 * {@link ObjectPrefetcher}.
 */
final class ObjectCopier {
  private static final Logger LOG = LoggerFactory.getLogger(ObjectCopier.class);

  private final EntryLog from;
  private final EntryLog to;
  private final ObjectPrefetcher threads;
  private final LongConsumer progress;
  private long objects;
  private long bytes;
  private long present;

  ObjectCopier(EntryLog from, EntryLog to, ObjectPrefetcher threads, LongConsumer progress) {
    this.from = from;
    this.to = to;
    this.threads = threads;
    this.progress = progress;
  }

  long objects() {
    return objects;
  }

  long bytes() {
    return bytes;
  }

  long present() {
    return present;
  }

  /**
   * Copies the parts of an entry and their key indexes. When this returns, the copy has all of
   * them.
   */
  void partsOf(EntryHeader entry) throws IOException, InterruptedException {
    LineageObjectNames names = from.names();
    Set<String> sets = new LinkedHashSet<>();
    entry.parts().forEach(part -> sets.add(part.set()));
    Map<String, Long> there = new HashMap<>();
    for (String set : sets) {
      Iterator<StoredObject> listed = to.store().list(names.parts() + set + "/", "");
      listed.forEachRemaining(object -> there.put(object.name(), object.sizeBytes()));
    }
    List<Callable<Long>> work = new ArrayList<>();
    for (PartReference part : entry.parts()) {
      String name = names.part(part.set(), part.number());
      if (there.getOrDefault(name, -1L) == part.bytes()) {
        present++;
      } else {
        work.add(() -> create(name, from.read(part).stored()));
      }
    }
    for (String set : sets) {
      Iterator<String> indexes = from.keyIndexes(set);
      while (indexes.hasNext()) {
        String name = indexes.next();
        if (!there.containsKey(name)) {
          work.add(() -> create(name, from.readKeyIndex(name).stored()));
        }
      }
    }
    perform(work);
  }

  private void perform(List<Callable<Long>> work) throws IOException, InterruptedException {
    List<Future<Long>> underWay = new ArrayList<>();
    work.forEach(one -> underWay.add(threads.submit(one)));
    try {
      for (Future<Long> one : underWay) {
        count(ObjectPrefetcher.result(one));
      }
    } finally {
      settle(underWay);
    }
  }

  /** Waits until no upload continues in the background, also after a failure. */
  private static void settle(List<Future<Long>> work) throws InterruptedException {
    work.forEach(one -> one.cancel(false));
    for (Future<Long> one : work) {
      try {
        Long unused = one.get();
      } catch (CancellationException | ExecutionException e) {
        LOG.atDebug().setCause(e).log("skipped an object because an earlier one was not copied");
      }
    }
  }

  private long create(String name, ByteString content) throws IOException {
    ObjectStore store = to.store();
    if (!IdempotentCreate.create(store, name, content)) {
      throw new IOException(
          "object " + name + " already exists in the copy with different contents");
    }
    return content.size();
  }

  /** Creates an entry; false if the copy has another object of that name. */
  boolean entry(String name, ByteString content) throws IOException {
    boolean created = IdempotentCreate.create(to.store(), name, content);
    if (created) {
      count(content.size());
    }
    return created;
  }

  /** Counts an object that was stored in the copy. */
  void count(long size) {
    objects++;
    bytes += size;
    progress.accept(bytes);
  }
}
