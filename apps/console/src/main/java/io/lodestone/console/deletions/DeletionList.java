package io.lodestone.console.deletions;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.lodestone.console.request.Failure;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The recent deletions of one backup that were not undone, the newest first. Immutable.
 *
 * @param truncated whether the backup has further ones
 * @param complete false while a search runs, which may find more
 * @param lag how far the backup reaches, if it is behind its cluster
 * @param failure why the last search has failed
 * @param hasKubeconfig whether the console can restore objects itself
 */
public record DeletionList(
    List<RecentDeletion> items,
    boolean truncated,
    boolean complete,
    Optional<String> lag,
    Optional<Failure> failure,
    @JsonIgnore boolean hasKubeconfig) {
  public static final DeletionList NONE =
      new DeletionList(List.of(), false, true, Optional.empty(), Optional.empty(), false);

  private static final Comparator<RecentDeletion> NEWEST_FIRST =
      Comparator.comparingLong(RecentDeletion::revision).reversed();

  public DeletionList {
    items = List.copyOf(items);
  }

  /** Keeps at most so many: the newest, and for the other half the largest. */
  public DeletionList notable(int most) {
    Stream<RecentDeletion> largest =
        items.stream().sorted(Comparator.comparingLong(RecentDeletion::keys).reversed());
    return with(
        Stream.concat(items.stream().limit((most + 1) / 2), largest)
            .distinct()
            .limit(most)
            .sorted(NEWEST_FIRST),
        truncated || items.size() > most);
  }

  DeletionList since(Instant time) {
    Predicate<RecentDeletion> isRecent = deletion -> deletion.at().isAfter(time);
    return with(items.stream().filter(isRecent), truncated && items.stream().allMatch(isRecent));
  }

  private DeletionList with(Stream<RecentDeletion> kept, boolean cut) {
    return new DeletionList(kept.toList(), cut, complete, lag, failure, hasKubeconfig);
  }
}
