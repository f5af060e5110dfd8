package io.lodestone.migrate.copy;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Quantities;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.compare.KeyPages;
import io.lodestone.migrate.remedy.MigrationRemedy;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the keys of the destination that the first run of a {@link KeyCopy} would delete or
 * overwrite. It only reads. Confined to one thread; used once.
 */
@NullMarked
final class ExistingKeys {
  private static final Comparator<ByteString> ORDER =
      ByteString.unsignedLexicographicalComparator();

  private final KeyCopyOptions options;
  private final ByteString checkpointKey;
  private Optional<ByteString> first = Optional.empty();
  private long deleted;
  private long overwritten;

  ExistingKeys(KeyCopyOptions options, ByteString checkpointKey) {
    this.options = options;
    this.checkpointKey = checkpointKey;
  }

  /** Fails if the destination has a key that the source lacks, or has with other contents. */
  void requireUnharmed(KeyPages source, KeyPages destination, BooleanSupplier stopped)
      throws InterruptedException {
    Optional<KeyValue> found = destination.next();
    Optional<KeyValue> wanted = found.isPresent() ? source.next() : Optional.empty();
    while (found.isPresent() && !stopped.getAsBoolean()) {
      int order =
          wanted.isEmpty()
              ? 1
              : ORDER.compare(options.mapping().there(wanted.get().getKey()), found.get().getKey());
      if (order < 0) {
        wanted = source.next();
      } else {
        count(found.get(), order == 0 ? wanted : Optional.empty());
        found = destination.next();
      }
    }
    if (first.isPresent()) {
      throw refusal(first.get());
    }
  }

  private void count(KeyValue found, Optional<KeyValue> wanted) {
    if (found.getKey().equals(checkpointKey)
        || wanted.filter(original -> isCopy(found, original)).isPresent()) {
      return;
    }
    if (wanted.isEmpty()) {
      deleted++;
    } else {
      overwritten++;
    }
    first = first.or(() -> Optional.of(found.getKey()));
  }

  private boolean isCopy(KeyValue found, KeyValue original) {
    return found.getValue().equals(original.getValue())
        && found.getLease() == (options.leases() ? original.getLease() : 0);
  }

  private LodestoneException refusal(ByteString example) {
    return new LodestoneException(
            "the copy would delete "
                + Quantities.count(deleted, "key")
                + " and overwrite "
                + Quantities.count(overwritten, "key")
                + " of the destination, the first being "
                + KeyText.of(example)
                + "; nothing was changed",
            "copy to a prefix that the destination does not use, or allow the copy to replace"
                + " those keys")
        .remediedBy(MigrationRemedy.DESTINATION_PREFIX, MigrationRemedy.DELETE_EXTRA);
  }
}
