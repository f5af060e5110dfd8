package io.lodestone.repository.format;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.remedy.RepositoryRemedy;
import org.jspecify.annotations.NullMarked;

/**
 * Reports an object that the reader's keyset does not vouch for. It may be intact and older than
 * the keyset, so it does not count as damage.
 */
@NullMarked
public final class UnauthenticatedException extends LodestoneException {
  private static final long serialVersionUID = 1L;

  private final String object;

  public UnauthenticatedException(String object) {
    this(
        object,
        "if the backup was always encrypted, treat it as forged: restore an earlier point, or use"
            + " a second repository. If it is older than the keyset and you trust the bucket, allow"
            + " unauthenticated backups");
  }

  public UnauthenticatedException(String object, String hint) {
    super(
        "the keyset does not vouch for object "
            + object
            + ": anyone who can write to the repository could have made it",
        hint);
    this.object = object;
    remediedBy(RepositoryRemedy.ALLOW_UNAUTHENTICATED);
  }

  /** The object's name in its repository. */
  public String object() {
    return object;
  }

  /** The same failure of a reader that had come as far as {@code revision}. */
  public UnauthenticatedException after(long revision) {
    return new UnauthenticatedException(
        object, "revision " + revision + " is the last before it; " + hint());
  }
}
