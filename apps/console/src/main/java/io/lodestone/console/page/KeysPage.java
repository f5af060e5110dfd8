package io.lodestone.console.page;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.lodestone.api.tree.TreeEntry;
import io.lodestone.api.tree.TreeLevel;
import io.lodestone.console.keys.EntryDetails;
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
 * @param details the sizes and counts of the entries, if the parameter {@code details} asks for
 *     them
 * @param changesRead present while the backup is being read; there are no entries then
 */
public record KeysPage(
    ByteString prefix,
    long revision,
    List<TreeEntry> entries,
    Optional<ByteString> next,
    boolean kubernetes,
    List<EntryDetails> details,
    @JsonIgnore Optional<Long> changesRead) {
  private static final int MOST_SKIPPED_LEVELS = 8;

  /** For a script: waits for the entries, however long the backup takes. */
  public static KeysPage load(ConsoleRequest request) throws IOException, InterruptedException {
    Listing listing = list(request, request.prefix());
    while (listing.level().isEmpty()) {
      listing = list(request, request.prefix());
    }
    return of(request, request.prefix(), listing);
  }

  /**
   * For a person: answers at once, and prepares what may be opened next. Without a prefix, it opens
   * the first level that has more than one folder.
   */
  public static KeysPage browse(ConsoleRequest request) throws IOException, InterruptedException {
    ByteString prefix = request.prefix();
    Listing listing = list(request, prefix);
    boolean top = request.parameters().text("prefix").isEmpty() && from(request).isEmpty();
    for (int i = 0; top && i < MOST_SKIPPED_LEVELS && onlyFolder(listing).isPresent(); i++) {
      prefix = onlyFolder(listing).orElseThrow();
      listing = list(request, prefix);
    }
    if (listing.byCluster()) {
      request
          .services()
          .keys()
          .prepareAfter(request.cluster(), prefix, from(request), listing.level().orElseThrow());
    }
    return of(request, prefix, listing);
  }

  private static Optional<ByteString> onlyFolder(Listing listing) {
    return listing
        .level()
        .map(TreeLevel::entries)
        .filter(entries -> entries.size() == 1 && entries.get(0).folder())
        .map(entries -> entries.get(0).path());
  }

  private static Listing list(ConsoleRequest request, ByteString prefix)
      throws IOException, InterruptedException {
    return request
        .services()
        .keys()
        .level(request.cluster(), request.moment(), prefix, from(request));
  }

  private static ByteString from(ConsoleRequest request) {
    return request.parameters().bytes("from");
  }

  private static KeysPage of(ConsoleRequest request, ByteString prefix, Listing listing)
      throws IOException, InterruptedException {
    Optional<TreeLevel> level = listing.level();
    List<TreeEntry> entries = level.map(TreeLevel::entries).orElse(List.of());
    return new KeysPage(
        prefix,
        level.isPresent() ? level.get().revision() : request.moment().orElseThrow().revision(),
        entries,
        level.flatMap(TreeLevel::next),
        KubernetesKeys.contains(request.cluster(), prefix),
        request.parameters().flag("details")
            ? request
                .services()
                .keys()
                .details(request.cluster(), request.moment(), prefix, entries)
            : List.of(),
        level.isPresent() ? Optional.empty() : Optional.of(listing.changesRead()));
  }

  public Optional<EntryDetails> detailsOf(TreeEntry entry) {
    return details.stream().filter(known -> known.path().equals(entry.path())).findFirst();
  }

  /** An entry's name below the last folder of the prefix. */
  public String name(TreeEntry entry) {
    int folder =
        Iterables.getLast(Breadcrumb.folders(prefix), new Breadcrumb("", ByteString.EMPTY))
            .prefix()
            .size();
    return entry.path().size() == folder
        ? "(key with the folder's name)"
        : Formats.key(entry.path().substring(folder));
  }
}
