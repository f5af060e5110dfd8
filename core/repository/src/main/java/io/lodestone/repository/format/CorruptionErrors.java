package io.lodestone.repository.format;

import io.lodestone.api.CorruptDataException;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.TruncatedDataException;
import io.lodestone.repository.remedy.RepositoryRemedy;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Creates the errors for damaged objects: what is wrong, in which object, at which byte. */
public final class CorruptionErrors {
  private static final String HINT =
      "a second repository or an older version in the bucket may have the object; if not, see which points are intact";

  private static final Pattern OBJECT = Pattern.compile("object ([^ ,]+), offset ");

  private CorruptionErrors() {}

  public static CorruptDataException corrupt(String object, long offset, String what) {
    return remedied(new CorruptDataException(at(object, offset) + what, HINT));
  }

  public static CorruptDataException corrupt(
      String object, long offset, String what, Throwable cause) {
    return remedied(new CorruptDataException(at(object, offset) + what, HINT, cause));
  }

  static TruncatedDataException truncated(String object, long offset, String what) {
    return remedied(new TruncatedDataException(at(object, offset) + what, HINT));
  }

  /** The name of the object that an error of this class is about; empty for any other error. */
  public static Optional<String> objectOf(LodestoneException error) {
    Matcher named = OBJECT.matcher(String.valueOf(error.getMessage()));
    return named.lookingAt() ? Optional.of(named.group(1)) : Optional.empty();
  }

  private static <E extends LodestoneException> E remedied(E error) {
    error.remediedBy(RepositoryRemedy.VERIFY);
    return error;
  }

  private static String at(String object, long offset) {
    return "object " + object + ", offset " + offset + ": ";
  }
}
