package io.lodestone.repository.storage;

import com.google.protobuf.ByteString;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.UnsupportedFormatException;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.IdempotentCreate;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.chain.TakeoverNotices;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.format.CorruptionErrors;
import io.lodestone.repository.format.Encryption;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.HeaderJson;
import io.lodestone.repository.objects.MissingObjectException;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import io.lodestone.repository.storage.FeatureMarkers.Feature;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Reads and writes {@code repository.json}, which names the format and its version. Every other
 * object has a version of its own, so backups can be read while this one is damaged or missing, and
 * a writer makes it again. {@link FeatureMarkers} keep concurrent changes from being lost.
 * Thread-safe.
 */
public final class RepositoryRoot implements TakeoverNotices.Rule {

  public static final String NAME = "repository.json";

  /** The version from which spans may replace entries. */
  public static final int SPAN_VERSION = 2;

  /** The version in which contents may be encrypted. */
  public static final int ENCRYPTED_VERSION = 3;

  /** The version with histories of the keys below a prefix. */
  public static final int PART_VERSION = 4;

  /** The version with both encrypted contents and histories below a prefix. */
  private static final int NEWEST_VERSION = 5;

  /** Added to the version of a repository whose writers use ballots: 2 to 5 become 6 to 9. */
  private static final int BALLOTS = 4;

  /** Added instead if writers leave {@link TakeoverNotices}: 2 to 5 become 10 to 13. */
  private static final int NOTICES = 8;

  private static final int FIRST_VERSION = 1;
  private static final String FORMAT = "lodestone-repository";
  private static final int MAX_BYTES = 64 << 10;

  private record Root(String format, int version) {
    Root {
      Objects.requireNonNull(format);
    }
  }

  private final ObjectStore store;
  private final FeatureMarkers markers;
  private volatile boolean ballotsRecorded;
  private volatile boolean noticesRecorded;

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
      int unused = storedVersion();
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

  /** Creates the object if it is missing or damaged, with {@code least} as its lowest version. */
  public void createOrRepair(int least) throws IOException {
    try {
      int unused = storedVersion();
      recordBallots();
    } catch (MissingObjectException e) {
      create(least);
    } catch (CorruptDataException e) {
      if (!hasLineages()) {
        throw e;
      }
      overwrite(least);
    }
  }

  /** Reads the result, which may be that of another writer. */
  private void create(int least) throws IOException {
    ByteString content = bytes(joined(versionInUse(), least), markers.read());
    boolean unusedCreated = IdempotentCreate.create(store, NAME, content);
    int unusedVersion = storedVersion();
  }

  private void recordBallots() throws IOException {
    if (store.usesBallots() && !ballotsRecorded) {
      overwrite(FIRST_VERSION);
    }
  }

  /**
   * Writes the object with all that it allows now, {@code least}, and all marked features. This may
   * undo the change of a concurrent writer. That writer has stored its marker before, so the
   * markers are read again afterwards.
   */
  private void overwrite(int least) throws IOException {
    if (store.usesBallots()) {
      markers.add(Feature.BALLOTS);
    }
    Set<Feature> marked = markers.read();
    Set<Feature> written;
    do {
      written = marked;
      store.overwrite(NAME, bytes(joined(version(), least), written));
      marked = markers.read();
    } while (!written.containsAll(marked));
    int unused = storedVersion();
  }

  /** Makes a change again whose writer, or the writer that undid it, was killed halfway. */
  private void repairLostChange() throws IOException {
    Set<Feature> marked = markers.read();
    if (marked.isEmpty()) {
      return;
    }
    int version = version();
    if (!bytes(version, marked).equals(bytes(version, Set.of()))) {
      overwrite(version);
    }
  }

  /** The version of the contents, which is the same with ballots and without. */
  public int version() throws IOException {
    try {
      return storedVersion();
    } catch (MissingObjectException | CorruptDataException e) {
      return versionInUse();
    }
  }

  @Override
  public boolean requiresNotices() throws IOException {
    int unused = version();
    return noticesRecorded && !store.usesBallots();
  }

  /** Raises the version to one with takeover notices. Returns false if it has those or ballots. */
  public boolean announceNotices() throws IOException {
    int unused = version();
    if (noticesRecorded || ballotsRecorded || store.usesBallots()) {
      return false;
    }
    markers.add(Feature.NOTICES);
    overwrite(SPAN_VERSION);
    return true;
  }

  public boolean isEncrypted() throws IOException {
    int version = version();
    return version == ENCRYPTED_VERSION || version == NEWEST_VERSION;
  }

  /** Raises the format version. Features that the present version allows stay allowed. */
  public void announce(int version) throws IOException {
    int now = version();
    if (now >= joined(now, version)) {
      return;
    }
    if (version == ENCRYPTED_VERSION || version == NEWEST_VERSION) {
      markers.add(Feature.ENCRYPTION);
    }
    if (version >= PART_VERSION) {
      markers.add(Feature.PREFIXES);
    }
    overwrite(version);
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
      int unused = version();
      recordBallots();
    } else if (IdempotentCreate.replaces(store, NAME, read())) {
      throw new LodestoneException(
          store.location()
              + " ignores conditional writes: it overwrote an object despite a create-only request",
          "two agents could write to the same log here: add conditional-writes=false to"
              + " the address to use ballots instead, which need more requests; or use another store");
    }
  }

  /** The lowest version that allows what both allow. */
  private static int joined(int one, int other) {
    boolean both =
        Math.min(one, other) == ENCRYPTED_VERSION && Math.max(one, other) == PART_VERSION;
    return both ? NEWEST_VERSION : Math.max(one, other);
  }

  private int storedVersion() throws IOException {
    Root root = HeaderJson.read(Root.class, NAME, read());
    if (!root.format().equals(FORMAT) && hasLineages()) {
      throw CorruptionErrors.corrupt(NAME, 0, "it does not name the format");
    }
    if (!root.format().equals(FORMAT)
        || root.version() < FIRST_VERSION
        || root.version() > NEWEST_VERSION + NOTICES) {
      throw new UnsupportedFormatException(
          store.location()
              + " holds a "
              + root.format()
              + " of version "
              + root.version()
              + "; this release supports "
              + FORMAT
              + " up to version "
              + (NEWEST_VERSION + NOTICES),
          "use the release that wrote it, or a newer one");
    }
    boolean notices = root.version() > NEWEST_VERSION + BALLOTS;
    boolean ballots = !notices && root.version() > NEWEST_VERSION;
    noticesRecorded = notices;
    ballotsRecorded = ballots;
    return root.version() - (notices ? NOTICES : 0) - (ballots ? BALLOTS : 0);
  }

  /** The version that the newest base of each lineage needs. */
  private int versionInUse() throws IOException {
    int version = SPAN_VERSION;
    for (Lineage lineage : Repository.lineagesIn(store)) {
      EntryLog log = new EntryLog(store, ContentCipher.NONE, lineage.toString());
      if (TakeoverNotices.areUsed(log)) {
        noticesRecorded = true;
      }
      Optional<RecoverableRange> newest = RecoveryPointIndex.read(log, any -> true).newest();
      if (newest.isPresent()) {
        version = isEncrypted(log, newest.get()) ? joined(version, ENCRYPTED_VERSION) : version;
        version = newest.get().prefix().isEmpty() ? version : joined(version, PART_VERSION);
      }
    }
    return version;
  }

  /** Whether the newest point of this log is encrypted. Without a point, the version decides. */
  public boolean isEncrypted(EntryLog log) throws IOException {
    Optional<RecoverableRange> newest = RecoveryPointIndex.read(log, first -> true).newest();
    return newest.isPresent() ? isEncrypted(log, newest.get()) : isEncrypted();
  }

  private static boolean isEncrypted(EntryLog log, RecoverableRange range) throws IOException {
    return keyOf(log, range).isPresent();
  }

  /** The key of the newest point in a range; empty if that is not encrypted. */
  public static Optional<Encryption> keyOf(EntryLog log, RecoverableRange range)
      throws IOException {
    EntryHeader base = range.base();
    Optional<Encryption> key = log.header(range.lastSeq()).encryption().or(base::encryption);
    if (key.isPresent() || base.parts().isEmpty()) {
      return key;
    }
    try {
      return log.read(base.parts().get(0)).header().encryption();
    } catch (LodestoneException e) {
      Damage unused = Damage.orRethrow(e);
      return Optional.empty();
    }
  }

  private boolean hasLineages() throws IOException {
    return !Repository.lineagesIn(store).isEmpty();
  }

  private ByteString read() throws IOException {
    try (InputStream in = store.read(NAME, 0, MAX_BYTES)) {
      return ByteString.readFrom(in);
    }
  }

  private ByteString bytes(int least, Set<Feature> marked) {
    int version = marked.contains(Feature.ENCRYPTION) ? joined(least, ENCRYPTED_VERSION) : least;
    version = marked.contains(Feature.PREFIXES) ? joined(version, PART_VERSION) : version;
    if (ballotsRecorded || store.usesBallots() || marked.contains(Feature.BALLOTS)) {
      return bytes(version, BALLOTS);
    }
    return noticesRecorded || marked.contains(Feature.NOTICES)
        ? bytes(version, NOTICES)
        : HeaderJson.write(new Root(FORMAT, version));
  }

  private static ByteString bytes(int version, int feature) {
    return HeaderJson.write(new Root(FORMAT, Math.max(version, SPAN_VERSION) + feature));
  }
}
