package io.lodestone.repository.deletions;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.stream.Stream;

/**
 * A request for some keys as they were before their deletion. Immutable.
 *
 * @param deleted each of these comes back from a deletion of its own
 * @param present these are wanted in their newest state
 */
public record DeletedSelection(
    List<DeletionScope> deleted, List<DeletionScope> present, DeletionChoice choice) {
  public DeletedSelection {
    deleted = List.copyOf(deleted);
    present = List.copyOf(present);
  }

  /** Asks for each named key before its own deletion, and for the prefixes before theirs. */
  public static DeletedSelection of(
      List<ByteString> keys, List<ByteString> prefixes, DeletionChoice choice) {
    Stream<DeletionScope> together =
        prefixes.isEmpty() ? Stream.empty() : Stream.of(DeletionScope.ofPrefixes(prefixes));
    return new DeletedSelection(
        Stream.concat(keys.stream().map(DeletionScope::ofKey), together).toList(),
        List.of(),
        choice);
  }
}
