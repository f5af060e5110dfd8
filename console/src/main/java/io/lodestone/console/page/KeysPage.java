package io.lodestone.console.page;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.lodestone.api.tree.TreeEntry;
import io.lodestone.api.tree.TreeLevel;
import io.lodestone.console.keys.KubernetesKeys;
import io.lodestone.console.keys.Listing;
import io.lodestone.console.text.Formats;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * One page of one level of the tree of keys.
 *
 * @param next the {@code from} of the next page
 * @param kubernetes whether these keys are an API server's, which the console does not write
 * @param changesRead present while the backup is being read; there are no entries then
 */
public record KeysPage(
    ByteString prefix,
    long revision,
    List<TreeEntry> entries,
    Optional<ByteString> next,
    boolean kubernetes,
    @JsonIgnore Optional<Long> changesRead) {
  /** For a script: waits for the entries, however long the backup takes. */
  public static KeysPage load(ConsoleRequest request) throws IOException, InterruptedException {
    Listing listing = list(request);
    while (listing.level().isEmpty()) {
      listing = list(request);
    }
    return of(request, listing);
  }

  /** For a person: answers at once, and prepares what may be opened next. */
  public static KeysPage browse(ConsoleRequest request) throws IOException, InterruptedException {
    Listing listing = list(request);
    if (listing.byCluster()) {
      request
          .services()
          .keys()
          .prepareAfter(
              request.cluster(), request.prefix(), from(request), listing.level().orElseThrow());
    }
    return of(request, listing);
  }

  private static Listing list(ConsoleRequest request) throws IOException, InterruptedException {
    return request
        .services()
        .keys()
        .level(request.cluster(), request.moment(), request.prefix(), from(request));
  }

  private static ByteString from(ConsoleRequest request) {
    return request.parameters().bytes("from");
  }

  private static KeysPage of(ConsoleRequest request, Listing listing) throws IOException {
    Optional<TreeLevel> level = listing.level();
    return new KeysPage(
        request.prefix(),
        level.isPresent() ? level.get().revision() : request.moment().orElseThrow().revision(),
        level.map(TreeLevel::entries).orElse(List.of()),
        level.flatMap(TreeLevel::next),
        KubernetesKeys.contains(request.cluster(), request.prefix()),
        level.isPresent() ? Optional.empty() : Optional.of(listing.changesRead()));
  }

  /** An entry's name below the last folder of the prefix. */
  public String name(TreeEntry entry) {
    int folder =
        Iterables.getLast(Breadcrumb.folders(prefix), new Breadcrumb("", ByteString.EMPTY))
            .prefix()
            .size();
    return entry.path().size() == folder
        ? "(the folder's own key)"
        : Formats.key(entry.path().substring(folder));
  }
}
