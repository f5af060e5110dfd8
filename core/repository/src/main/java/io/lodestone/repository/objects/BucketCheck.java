package io.lodestone.repository.objects;

import static io.lodestone.repository.objects.ProbeObjects.CONTENT;
import static io.lodestone.repository.objects.ProbeObjects.read;
import static io.lodestone.repository.objects.ProbeObjects.require;

import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.objects.BucketProtection.State;
import io.lodestone.repository.objects.BucketReport.Fault;
import io.lodestone.repository.objects.BucketReport.Feature;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tries every kind of request that backups and restores rely on, with five {@link ProbeObjects},
 * and deletes them. A refusal or a wrong answer becomes a fault in the report. An outage, or a
 * bucket that takes no writes at all, is thrown. Confined to one thread, and used once.
 */
@NullMarked
final class BucketCheck {
  private static final Logger LOG = LoggerFactory.getLogger(BucketCheck.class);

  /** Small enough that a few objects fill several pages. */
  static final int PAGE_KEYS = 2;

  private final ObjectStore store;
  private final Optional<VersionCheck> versions;
  private final ProbeObjects probes = new ProbeObjects();
  private final List<Feature> passed = new ArrayList<>();
  private final List<Fault> faults = new ArrayList<>();
  private final List<String> remarks = new ArrayList<>();

  private interface Trial {
    void run() throws IOException;
  }

  /**
   * @param store without ballots, and with pages of {@link #PAGE_KEYS}
   * @param versions empty if Lodestone cannot read old versions in this kind of store
   */
  BucketCheck(ObjectStore store, Optional<VersionCheck> versions) {
    this.store = store;
    this.versions = versions;
  }

  BucketReport run() throws IOException {
    Optional<BucketProtection> protection = BucketProtection.of(store);
    try {
      checkWritesAndReads(protection);
    } catch (IOException | RuntimeException e) {
      try {
        deleteAll();
      } catch (IOException | RuntimeException cleanup) {
        e.addSuppressed(cleanup);
      }
      throw e;
    }
    attempt(Feature.DELETION, () -> withSecondTry(this::deleteAll));
    return new BucketReport(protection.map(BucketProtection::describe), passed, faults, remarks);
  }

  private void checkWritesAndReads(Optional<BucketProtection> protection) throws IOException {
    for (String name : probes.listed()) {
      store.overwrite(name, CONTENT);
    }
    attempt(Feature.CONDITIONAL_WRITES, this::createTwice);
    attempt(Feature.EMPTY_OBJECTS, this::writeEmpty);
    attempt(Feature.RANGES, () -> probes.requireRanges(store));
    attempt(Feature.LISTINGS, () -> probes.requireListings(store));
    if (versions.isPresent() && protection.isPresent()) {
      checkProtection(versions.get(), protection.get());
    }
    attempt(Feature.OVERWRITES, () -> withSecondTry(this::overwrite));
  }

  private void createTwice() throws IOException {
    // After a lost answer, the first call also returns false.
    boolean unused = store.create(probes.conditional(), CONTENT);
    if (store.create(probes.conditional(), CONTENT)) {
      throw new LodestoneException(
          store.location()
              + " ignores conditional writes, as some servers do always, and others in a versioned bucket",
          "add conditional-writes=false to the address of every agent and restart them, to use ballots instead, which need more requests; or use another store");
    }
    require(
        store.size(probes.conditional()).isPresent(),
        "the server refused to create an object whose name was free");
  }

  private void writeEmpty() throws IOException {
    require(
        store.size(probes.empty()).isEmpty(), "the server found an object that was never written");
    store.overwrite(probes.empty(), ByteString.EMPTY);
    require(
        store.size(probes.empty()).equals(OptionalLong.of(0))
            && read(store, probes.empty(), 0, 1).isEmpty(),
        "an empty object was not stored as it was sent");
  }

  private void overwrite() throws IOException {
    ByteString changed = ByteString.copyFromUtf8("changed");
    store.overwrite(probes.first(), changed);
    require(
        read(store, probes.first(), 0, CONTENT.size()).equals(changed),
        "a read returned an object's previous content");
  }

  private void deleteAll() throws IOException {
    for (String name : probes.all()) {
      store.delete(name);
    }
    require(
        store.size(probes.first()).isEmpty() && !store.list(probes.folder(), "").hasNext(),
        "deleted objects are still there");
  }

  private void checkProtection(VersionCheck check, BucketProtection protection) throws IOException {
    if (protection.versions() == State.SUSPENDED) {
      faults.add(
          new Fault(
              Feature.OLD_VERSIONS,
              "its versioning is suspended",
              "enable versioning again, or keep a second repository"));
      return;
    }
    if (protection.versions() == State.OFF
        || (protection.versions() == State.UNKNOWN && !check.hasVersionId(probes.first()))) {
      return;
    }
    attempt(Feature.OLD_VERSIONS, () -> check.changeAndReadPast(probes));
    if (protection.defaultRetention().isPresent()) {
      attempt(Feature.OBJECT_LOCK, () -> check.writeAndDeleteVersion(probes.conditional()));
    } else if (protection.lock() == State.UNKNOWN) {
      remarks.add("not checked: object lock, which needs s3:GetBucketObjectLockConfiguration");
    }
    // The verdict has a finding of its own for this, from each renewal.
    if (protection.lock() != State.OFF && TagForm.probe(store, probes.first()).isEmpty()) {
      remarks.add(
          "warning: the server does not honour If-Match, so any object lock is renewed only for objects that never change");
    }
  }

  /** Backblaze B2 may reorder changes to one name that arrive within the same second. */
  private static void withSecondTry(Trial trial) throws IOException {
    try {
      trial.run();
    } catch (RefusedStoreException | UnreachableStoreException e) {
      throw e;
    } catch (LodestoneException e) {
      LOG.atDebug().setCause(e).log("repeating a change of a probe in the next second");
      ProbeObjects.awaitNextSecond();
      trial.run();
    }
  }

  private void attempt(Feature feature, Trial trial) throws IOException {
    try {
      trial.run();
      passed.add(feature);
    } catch (VersionCheck.MissingPermissionException e) {
      remarks.add(
          "not checked: " + feature.label() + ", since these credentials lack " + e.getMessage());
    } catch (LodestoneException e) {
      // Some servers answer 500 to a request that they do not support.
      if (e instanceof UnreachableStoreException outage
          && (feature.isRequired() || !outage.isInternalError())) {
        throw e;
      }
      // Without the random folder, each check describes a lasting fault in the same words.
      faults.add(
          new Fault(
              feature,
              String.valueOf(e.getMessage()).replace(probes.folder(), "probes/*/"),
              e.hint()));
    }
  }
}
