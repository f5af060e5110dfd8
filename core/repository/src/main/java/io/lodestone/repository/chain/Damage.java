package io.lodestone.repository.chain;

import io.lodestone.api.CorruptDataException;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.TruncatedDataException;
import io.lodestone.repository.format.CorruptionErrors;
import io.lodestone.repository.objects.MissingObjectException;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * An object of a repository that is missing, or is not as it was written. Immutable.
 *
 * @param object the object's name in the repository
 * @param message a sentence that names the object and says what is wrong with it
 */
public record Damage(String object, String message) {

  /**
   * The damage that a failure reports. Empty for every other failure: a store that does not answer,
   * a missing key, or a full disk says nothing about the backup.
   */
  public static Optional<Damage> of(LodestoneException failure) {
    if (failure instanceof MissingObjectException missing) {
      return Optional.of(new Damage(missing.name(), missing.getMessage()));
    }
    boolean damaged =
        failure instanceof CorruptDataException || failure instanceof TruncatedDataException;
    return CorruptionErrors.objectOf(failure)
        .filter(object -> damaged)
        .map(object -> new Damage(object, failure.getMessage()));
  }

  /**
   * Whether the log still depends on this object. One that was merged or has expired while a reader
   * wanted it is missing too, but is no damage.
   */
  public boolean isCurrent(EntryLog log) throws IOException {
    LineageObjectNames names = log.names();
    if (BaseSet.of(object).isPresent() && !names.isKeyIndex(object)) {
      return log.reopened().seqNeeding(object).isPresent();
    }
    OptionalLong seq = names.seqNeeding(object);
    Optional<SpanName> span =
        seq.isEmpty() ? Optional.empty() : log.reopened().spanOver(seq.getAsLong());
    if (span.isEmpty() || names.span(span.get()).equals(object)) {
      return true;
    }
    return log.reopened().readableHeader(seq.getAsLong()).stream()
        .flatMap(header -> header.parts().stream())
        .anyMatch(part -> names.part(part.set(), part.number()).equals(object));
  }

  /** The damage that a failure reports; throws the failure again if it reports none. */
  public static Damage orRethrow(LodestoneException failure) {
    return of(failure).orElseThrow(() -> failure);
  }

  /** Reads from a repository. */
  public interface Reading<T> {
    Optional<T> run() throws IOException;
  }

  /** The result of a reading; empty if it meets damage. */
  public static <T> Optional<T> ifIntact(Reading<T> reading) throws IOException {
    try {
      return reading.run();
    } catch (LodestoneException e) {
      Damage unused = orRethrow(e);
      return Optional.empty();
    }
  }
}
