package io.lodestone.repository.retention;

import com.google.common.collect.Comparators;
import com.google.protobuf.ByteString;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.chain.ReadAhead;
import io.lodestone.repository.files.FileSets;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.SealedObject;
import io.lodestone.repository.lineage.SuccessionLog;
import io.lodestone.repository.notes.LineageNotes;
import io.lodestone.repository.notes.LineageOrigin;
import io.lodestone.repository.notes.LockRenewalRecord;
import io.lodestone.repository.notes.OptionalWrites;
import io.lodestone.repository.notes.Origins;
import io.lodestone.repository.notes.OwnerRecords;
import io.lodestone.repository.objects.BucketProtection;
import io.lodestone.repository.objects.MissingObjectException;
import io.lodestone.repository.objects.ObjectNames;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.RefusedStoreException;
import io.lodestone.repository.objects.TagForm;
import io.lodestone.repository.objects.TaggedObject;
import io.lodestone.repository.objects.UnreachableStoreException;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import io.lodestone.repository.storage.FeatureMarkers;
import io.lodestone.repository.storage.RepositoryRoot;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores again the older objects that a recovery from a lineage's newest base reads. A bucket's
 * default retention counts from the creation of each version, so they then stay locked as long as
 * that base. A base shares no parts with another, and its log and marks are younger than it. Needs
 * no keyset.
 *
 * <p>Other processes may change these objects at any time, so each write has a condition. If the
 * server does not honour it, only objects that never change are renewed, and the verdict warns.
 */
@NullMarked
public final class LockRenewal {
  private static final Logger LOG = LoggerFactory.getLogger(LockRenewal.class);

  /** A recovery needs only the last notes of a series. */
  private static final int NOTES_PER_SERIES = 20;

  private final EntryLog log;
  private final ObjectStore store;

  public LockRenewal(EntryLog log) {
    this.log = log;
    this.store = log.store();
  }

  /**
   * Renews nothing if the newest base has had its renewal. A failure is thrown. It is also
   * recorded, unless it is an outage: if that lasts, the verdict reports the renewal as overdue.
   */
  public void run() throws IOException {
    if (!ReadAhead.isRemote(log)) {
      return;
    }
    Optional<LockRenewalRecord> last = LockRenewalRecord.read(log);
    if (!mayHaveLock()) {
      if (last.isPresent()) {
        store.delete(LockRenewalRecord.objectName(log));
      }
      return;
    }
    Optional<EntryHeader> base =
        RecoveryPointIndex.read(log, any -> true).newest().map(RecoverableRange::base);
    if (base.isPresent() && last.filter(known -> known.hasRenewed(base.get())).isEmpty()) {
      renewAndRecord(base.get(), last);
      OptionalWrites.tryWrite(
          "new object locks for the previous lineage", LOG::warn, this::renewPredecessor);
    }
  }

  /** A lineage that has ended has no writer left to repeat a renewal that failed or never ran. */
  private void renewPredecessor() throws IOException {
    Origins origins = new Origins(log);
    Optional<Lineage> predecessor =
        origins.recorded(log.lineage()).flatMap(LineageOrigin::predecessor).flatMap(Lineage::parse);
    if (predecessor.isPresent()) {
      new LockRenewal(origins.log(predecessor.get())).run();
    }
  }

  /** A copy or an import stores many bases before the lineage's first renewal. */
  private Instant oldestBaseTime() throws IOException {
    return RecoveryPointIndex.read(log).recoverable().stream()
        .map(range -> range.base().state().at())
        .reduce(Instant.MAX, Comparators::min);
  }

  private void renewAndRecord(EntryHeader base, Optional<LockRenewalRecord> last)
      throws IOException {
    Instant at = base.state().at();
    Instant since =
        Comparators.min(last.isPresent() ? last.get().renewedUpTo() : oldestBaseTime(), at);
    if (last.isEmpty()) {
      new LockRenewalRecord(0, since, false, Optional.empty()).write(log);
    }
    Optional<TagForm> condition;
    try {
      condition = TagForm.probe(store, LockRenewalRecord.objectName(log));
      renew(since, condition);
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      if (!(e instanceof UnreachableStoreException) && !Thread.currentThread().isInterrupted()) {
        LockRenewalRecord failed =
            new LockRenewalRecord(base.seq(), since, false, Optional.of(FailureText.reason(e)));
        OptionalWrites.tryWrite("the failed renewal", LOG::warn, () -> failed.write(log));
      }
      throw e;
    }
    new LockRenewalRecord(base.seq(), at, condition.isEmpty(), Optional.empty()).write(log);
  }

  /** An agent's usual policy does not let it ask, so only a definite answer rules a lock out. */
  private boolean mayHaveLock() throws IOException {
    try {
      return store
          .protection()
          .filter(bucket -> bucket.lock() != BucketProtection.State.OFF)
          .filter(bucket -> bucket.versions() != BucketProtection.State.OFF)
          .isPresent();
    } catch (UnreachableStoreException e) {
      LOG.atDebug().setCause(e).log("cannot tell whether the bucket has object lock");
      return true;
    }
  }

  private void renew(Instant since, Optional<TagForm> condition) throws IOException {
    List<String> names = immutableObjects(since);
    if (condition.isPresent()) {
      names.addAll(mutableObjects());
    }
    List<RefusedStoreException> refusals = new ArrayList<>();
    for (String name : names) {
      try {
        if (condition.isPresent()) {
          rewriteIfUnchanged(name, condition.get());
        } else {
          rewrite(name);
        }
      } catch (MissingObjectException e) {
        LOG.atDebug().addKeyValue("object", name).log("no such object to lock");
      } catch (RefusedStoreException e) {
        refusals.add(e); // The others are still worth locking.
      }
    }
    if (!refusals.isEmpty()) {
      throw refusals.get(0);
    }
  }

  private void rewriteIfUnchanged(String name, TagForm form) throws IOException {
    TaggedObject object =
        store
            .readTagged(name)
            .orElseThrow(() -> new IOException("the server sent no ETag for " + name));
    // If another process was faster, its version is new, and so has a new lock too.
    if (!store.replaceIfUnchanged(name, form.apply(object))
        && store.readTagged(name).equals(Optional.of(object))) {
      throw new IOException("the server rejects its own ETag for " + name);
    }
  }

  private void rewrite(String name) throws IOException {
    try (InputStream in = store.read(name, 0, SealedObject.MAX_BYTES)) {
      store.overwrite(name, ByteString.readFrom(in));
    }
  }

  private List<String> immutableObjects(Instant since) throws IOException {
    List<String> names = new ArrayList<>(new FileSets(store, log.cipher()).namesInUseSince(since));
    names.addAll(new SuccessionLog(new Origins(log)).objectNames());
    names.addAll(ObjectNames.list(log.store(), FeatureMarkers.FOLDER));
    names.addAll(ObjectNames.list(log.store(), log.names().copies()));
    for (String series : store.listFolder(LineageNotes.root(log)).folders()) {
      names.addAll(lastNotes(series));
    }
    return names;
  }

  /** Without these, a restore would overlook a loss of data, a divergence or another owner. */
  private List<String> mutableObjects() throws IOException {
    List<String> names = new ArrayList<>(List.of(RepositoryRoot.NAME, log.names().origin()));
    names.addAll(OwnerRecords.objectNames(log.names()));
    Stream.of("members", "snapshot", "source", "verify")
        .map(log.names()::check)
        .forEach(names::add);
    names.addAll(lastNotes(log.names().restores()));
    return names;
  }

  private List<String> lastNotes(String folder) throws IOException {
    List<String> all = ObjectNames.list(log.store(), folder);
    return all.subList(Math.max(0, all.size() - NOTES_PER_SERIES), all.size());
  }
}
