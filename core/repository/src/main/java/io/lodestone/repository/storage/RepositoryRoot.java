package io.lodestone.repository.storage;

import com.google.common.collect.Sets;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.UnsupportedFormatException;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.IdempotentCreate;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.format.CorruptionErrors;
import io.lodestone.repository.format.Encryption;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.HeaderJson;
import io.lodestone.repository.objects.MissingObjectException;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import java.io.IOException;
import java.io.InputStream;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Reads and writes {@code repository.json}, whose version stands for a set of {@linkplain Feature
 * features}. Every other object has a version of its own, so backups can be read while this one is
 * damaged or missing, and a writer makes it again. {@link FeatureMarkers} keep concurrent changes
 * from being lost.
 *
 * <p>Versions 1 to 5 have neither takeover notices nor ballots. They are read, and {@link #require}
 * upgrades them, but they are never written. Thread-safe.
 */
public final class RepositoryRoot {
  public static final String NAME = "repository.json";

  private static final int FIRST_VERSION = 1;

  /** The version without any feature, to which each adds its number. */
  private static final int BASE_VERSION = 2;

  private static final int NEWEST_VERSION = 13;
  private static final String FORMAT = "lodestone-repository";
  private static final int MAX_BYTES = 64 << 10;

  private record Root(String format, int version) {
    Root {
      Objects.requireNonNull(format);
    }

    static Root allowing(Set<Feature> features) {
      int version = BASE_VERSION;
      for (Feature feature : features) {
        boolean replaced = feature == Feature.NOTICES && features.contains(Feature.BALLOTS);
        version += replaced ? 0 : feature.number;
      }
      return new Root(FORMAT, version);
    }

    Set<Feature> features() {
      int added = Math.max(version - BASE_VERSION, 0);
      Set<Feature> features = EnumSet.allOf(Feature.class);
      features.removeIf(feature -> (added & feature.number) == 0);
      return features;
    }
  }

  private final ObjectStore store;
  private final FeatureMarkers markers;
  private volatile boolean ballotsRecorded;

  public RepositoryRoot(ObjectStore store) {
    this.store = store;
    this.markers = new FeatureMarkers(store);
  }

  /**
   * The damage of this object in a repository that has backups. Fails if the store holds no
   * repository, or one of an unknown version.
   */
  public Optional<Damage> check() throws IOException {
    try {
      Root unused = stored();
      return Optional.empty();
    } catch (LodestoneException e) {
      Damage damage = Damage.orRethrow(e);
      if (hasLineages()) {
        return Optional.of(damage);
      }
      throw e instanceof MissingObjectException
          ? new LodestoneException(
              "there is no backup repository at " + store.location(),
              "check the address; a backup agent creates the repository when it first runs",
              e)
          : e;
    }
  }

  /** Whether the object asked for ballots when it was last read. */
  public boolean asksForBallots() {
    return ballotsRecorded;
  }

  /** Creates the object with these features if it is missing or damaged. */
  public void createOrRepair(Set<Feature> wanted) throws IOException {
    try {
      Root unused = stored();
      recordBallots();
    } catch (MissingObjectException e) {
      Root root = allowing(Sets.union(wanted, markers.read()), featuresInUse());
      boolean unusedCreated = IdempotentCreate.create(store, NAME, HeaderJson.write(root));
      Root unused = stored(); // This may be the result of another writer.
    } catch (CorruptDataException e) {
      if (!hasLineages()) {
        throw e;
      }
      overwrite(wanted);
    }
  }

  private void recordBallots() throws IOException {
    if (store.usesBallots() && !ballotsRecorded) {
      overwrite(Set.of());
    }
  }

  /**
   * Raises the version to one that writers use, and that allows these features besides its present
   * ones. Returns false if it is such a version already.
   */
  @CanIgnoreReturnValue
  public boolean require(Set<Feature> wanted) throws IOException {
    Root present = present();
    if (allowing(wanted, present.features()).equals(present)) {
      return false;
    }
    overwrite(wanted);
    return true;
  }

  /** Upgrades version 1, whose readers would miss the entries that a span replaces. */
  public void allowSpans() throws IOException {
    if (present().version() == FIRST_VERSION) {
      overwrite(Set.of());
    }
  }

  /**
   * Marks the wanted features, and writes the object with all that are marked. This may undo the
   * change of a concurrent writer. That writer has stored its markers before, so they are read
   * again afterwards.
   */
  private void overwrite(Set<Feature> wanted) throws IOException {
    for (Feature added : allowing(wanted, Set.of()).features()) {
      markers.add(added);
    }
    Set<Feature> marked = markers.read();
    Set<Feature> written;
    do {
      written = marked;
      store.overwrite(
          NAME, HeaderJson.write(allowing(Sets.union(wanted, written), present().features())));
      marked = markers.read();
    } while (!written.containsAll(marked));
    Root unused = stored();
  }

  /** Makes a change again whose writer, or the writer that undid it, was killed halfway. */
  private void repairLostChange() throws IOException {
    Set<Feature> marked = markers.read();
    Set<Feature> present = marked.isEmpty() ? Set.of() : present().features();
    if (!Root.allowing(Sets.union(marked, present)).equals(Root.allowing(present))) {
      overwrite(Set.of());
    }
  }

  /** The version with both sets of features, and with the way in which this store is fenced. */
  private Root allowing(Set<Feature> wanted, Set<Feature> present) {
    Feature fencing = ballotsRecorded || store.usesBallots() ? Feature.BALLOTS : Feature.NOTICES;
    return Root.allowing(Sets.union(Sets.union(wanted, present), Set.of(fencing)));
  }

  /** The features of the contents, which a copy needs too. */
  public Set<Feature> contentFeatures() throws IOException {
    return Sets.intersection(present().features(), Set.of(Feature.ENCRYPTION, Feature.PREFIXES));
  }

  public boolean requiresNotices() throws IOException {
    return present().features().contains(Feature.NOTICES) && !store.usesBallots();
  }

  public boolean isEncrypted() throws IOException {
    return present().features().contains(Feature.ENCRYPTION);
  }

  /**
   * Fails if the store ignores conditions. To find out, requests the creation of an object that
   * exists, with its present content. A store that does not refuse this would let two writers share
   * one log. Ballots need no conditions; their use is recorded for all other writers. Every writer
   * calls this first, so it also repairs a lost change.
   */
  public void requireConditions() throws IOException {
    repairLostChange();
    if (store.usesBallots()) {
      Root unused = present();
      recordBallots();
    } else if (IdempotentCreate.replaces(store, NAME, read())) {
      throw new LodestoneException(
          store.location()
              + " ignores conditional writes: it overwrote an object despite a create-only request",
          "two agents could write to the same log here: add conditional-writes=false to"
              + " the address to use ballots instead, which need more requests; or use another store");
    }
  }

  /** The stored version, or else the one that the backups need. */
  private Root present() throws IOException {
    try {
      return stored();
    } catch (MissingObjectException | CorruptDataException e) {
      return allowing(Set.of(), featuresInUse());
    }
  }

  private Root stored() throws IOException {
    Root root = HeaderJson.read(Root.class, NAME, read());
    if (!root.format().equals(FORMAT) && hasLineages()) {
      throw CorruptionErrors.corrupt(NAME, 0, "it does not name the format");
    }
    if (!root.format().equals(FORMAT)
        || root.version() < FIRST_VERSION
        || root.version() > NEWEST_VERSION) {
      throw new UnsupportedFormatException(
          store.location()
              + " holds a "
              + root.format()
              + " of version "
              + root.version()
              + "; this release supports "
              + FORMAT
              + " up to version "
              + NEWEST_VERSION,
          "use the release that wrote it, or a newer one");
    }
    ballotsRecorded = root.features().contains(Feature.BALLOTS);
    return root;
  }

  /** The features that the newest base of each lineage needs. */
  private Set<Feature> featuresInUse() throws IOException {
    Set<Feature> features = EnumSet.noneOf(Feature.class);
    for (Lineage lineage : Repository.lineagesIn(store)) {
      EntryLog log = new EntryLog(store, ContentCipher.NONE, lineage);
      Optional<RecoverableRange> newest = RecoveryPointIndex.read(log, any -> true).newest();
      if (newest.isPresent() && keyOf(log, newest.get()).isPresent()) {
        features.add(Feature.ENCRYPTION);
      }
      if (newest.isPresent() && !newest.get().prefix().isEmpty()) {
        features.add(Feature.PREFIXES);
      }
    }
    return features;
  }

  /** Whether the newest point of this log is encrypted. Without a point, the version decides. */
  public boolean isEncrypted(EntryLog log) throws IOException {
    Optional<RecoverableRange> newest = RecoveryPointIndex.read(log, first -> true).newest();
    return newest.isPresent() ? keyOf(log, newest.get()).isPresent() : isEncrypted();
  }

  /** The key of the newest point in a range; empty if that is not encrypted. */
  public static Optional<Encryption> keyOf(EntryLog log, RecoverableRange range)
      throws IOException {
    EntryHeader base = range.base();
    Optional<Encryption> key = log.header(range.lastSeq()).encryption().or(base::encryption);
    if (key.isPresent() || base.parts().isEmpty()) {
      return key;
    }
    return Damage.ifIntact(() -> log.read(base.parts().get(0)).header().encryption());
  }

  private boolean hasLineages() throws IOException {
    return !Repository.lineagesIn(store).isEmpty();
  }

  private ByteString read() throws IOException {
    try (InputStream in = store.read(NAME, 0, MAX_BYTES)) {
      return ByteString.readFrom(in);
    }
  }
}
