package io.lodestone.repository.keys;

import io.lodestone.api.Consent;
import io.lodestone.api.Harm;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Operation;
import io.lodestone.api.Plan;
import io.lodestone.api.Shortfall;
import io.lodestone.api.Target;
import io.lodestone.repository.remedy.RepositoryRemedy;
import io.lodestone.revisions.files.DurableFiles;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Writes a keyset file, or rotates its key. A rotation takes two runs. The first adds a key that
 * encrypts nothing, so that the file can be saved. The second makes it the one that encrypts, which
 * is a harm until its owner confirms the copy. Immutable.
 *
 * @param from the address of the keys to begin with; empty for a new key
 * @param wrap the key service's key that encrypts the file, or {@link #UNWRAPPED}; empty for that
 *     of {@code from}
 */
@NullMarked
public record KeysetChange(Path file, Optional<String> from, boolean rotates, Optional<String> wrap)
    implements Operation<KeysetChange.Step, KeysetChange.Written> {
  public static final String UNWRAPPED = "none";

  /**
   * What would be written.
   *
   * @param keyToUse the waiting key that would begin to encrypt
   */
  public record Step(Path file, Optional<Long> keyToUse) implements Plan {
    @Override
    public List<Target> targets() {
      return List.of(new Target.LocalPath(file));
    }

    @Override
    public List<Harm> harms() {
      return keyToUse.stream()
          .map(
              key ->
                  new Harm(
                      Harm.Kind.UNSAVED_KEY,
                      "new backups could be restored only with key "
                          + key
                          + ", which earlier copies of "
                          + file
                          + " lack",
                      "first copy the file to your safe place, and to every machine that has the keyset"))
          .toList();
    }
  }

  /**
   * What the file has now.
   *
   * @param usedKey the id of the key that encrypts
   * @param waitingKey that of a newer one, which does not yet
   */
  public record Written(
      long usedKey, Optional<Long> waitingKey, int keys, Optional<String> wrappedBy) {}

  /** Describes a new file, with a new key or with those at the address {@code from}. */
  public static KeysetChange creating(Path file, Optional<String> from, Optional<String> wrap) {
    return new KeysetChange(file, from, false, wrap);
  }

  /** Describes the next step of a rotation. */
  public static KeysetChange rotating(Path file, Optional<String> wrap) {
    return new KeysetChange(file, Optional.of("file:" + file.toAbsolutePath()), true, wrap);
  }

  @Override
  public Step plan() throws IOException {
    if (!rotates && Files.exists(file)) {
      throw exists();
    }
    return new Step(file, rotates ? read().waitingKey() : Optional.empty());
  }

  @Override
  public Written act(Step step, Consent consent) throws IOException {
    Keyset before = from.isPresent() ? read() : Keyset.generate();
    Keyset after = rotates ? rotate(before, step) : before;
    Optional<String> wrappedBy = wrap.or(before::wrappedBy).filter(key -> !key.equals(UNWRAPPED));
    write(wrappedBy.map(key -> after.toWrappedJson(key, System::getenv)).orElseGet(after::toJson));
    return new Written(
        after.newest().orElseThrow().keyId(), after.waitingKey(), after.keyIds().size(), wrappedBy);
  }

  private Keyset rotate(Keyset before, Step step) {
    if (!before.waitingKey().equals(step.keyToUse())) {
      throw new LodestoneException(file + " has changed meanwhile", "run this again");
    }
    return step.keyToUse().isPresent() ? before.usingWaitingKey() : before.withWaitingKey();
  }

  @Override
  public List<Shortfall> prove(Step step, Written written) {
    return written.waitingKey().filter(any -> rotates).stream()
        .map(
            key ->
                new Shortfall(
                    "key " + key + " was added, but encrypts nothing until you have saved it",
                    "copy "
                        + file
                        + " to your safe place, and to every machine that has the keyset; then rotate again, and accept "
                        + Harm.Kind.UNSAVED_KEY.label(),
                    RepositoryRemedy.ROTATE_KEYSET))
        .toList();
  }

  private Keyset read() throws IOException {
    return Keysets.open(from.orElseThrow(), System::getenv);
  }

  /** Writes a temporary file first, so that a crash leaves the existing keys intact. */
  private void write(String json) throws IOException {
    Path temporary = Path.of(file.toAbsolutePath() + ".new");
    Files.deleteIfExists(temporary);
    Files.createFile(
        temporary,
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    Files.writeString(temporary, json + "\n", StandardOpenOption.SYNC);
    if (rotates) {
      Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
      return;
    }
    try {
      DurableFiles.link(temporary, file);
    } catch (FileAlreadyExistsException e) {
      throw exists();
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  private LodestoneException exists() {
    return new LodestoneException(
            file + " already exists",
            "choose another name, or add a key to it; if you lose a key, you lose the data encrypted with it")
        .remediedBy(RepositoryRemedy.ROTATE_KEYSET);
  }
}
