package io.lodestone.console.page;

import com.google.protobuf.ByteString;
import io.lodestone.console.keys.KeySearch;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * The keys below a prefix whose names contain a text, now or at a moment.
 *
 * @param searched how many names were read
 * @param next the {@code from} that continues the search; empty if all names were read
 */
public record SearchPage(
    ByteString prefix,
    ByteString text,
    List<KeySearch.Match> matches,
    long searched,
    Optional<ByteString> next) {
  public static SearchPage load(ConsoleRequest request) throws IOException, InterruptedException {
    ByteString text = request.parameters().bytes("text");
    KeySearch found =
        request
            .services()
            .keys()
            .search(
                request.cluster(),
                request.moment(),
                request.prefix(),
                request.parameters().bytes("from"),
                text);
    return new SearchPage(request.prefix(), text, found.matches(), found.searched(), found.next());
  }

  /** Whether the time ran out before the first name, as it does while a backup is indexed. */
  public boolean hasNotBegun() {
    return searched == 0 && next.isPresent();
  }
}
