package io.lodestone.console.page;

import com.google.common.collect.EnumMultiset;
import com.google.common.collect.Multiset;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.console.keys.KubernetesKeys;
import io.lodestone.console.keys.Moment;
import io.lodestone.repository.KeyChange;
import io.lodestone.repository.KeyVersion;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The keys that differ between a moment and a later one, by default the backup's end.
 *
 * @param from empty until a moment is chosen
 * @param changes the first {@value #MOST} of them
 */
public record ChangesPage(
    ByteString prefix,
    Optional<Long> from,
    Optional<Long> to,
    long added,
    long changed,
    long deleted,
    List<Change> changes,
    boolean kubernetes) {
  private static final int MOST = 300;

  /**
   * One key that differs.
   *
   * @param revision its mod revision at the later moment; 0 if it was deleted
   */
  public record Change(KeyChange.Kind kind, ByteString key, long revision) {}

  public static ChangesPage load(ConsoleRequest request) throws IOException {
    ByteString prefix = request.prefix();
    Optional<Moment> from = request.moment();
    if (from.isEmpty()) {
      return new ChangesPage(prefix, Optional.empty(), Optional.empty(), 0, 0, 0, List.of(), false);
    }
    Moment to = from.get().laterOrNewest(request.cluster(), request.parameters(), "to");
    Multiset<KeyChange.Kind> counts = EnumMultiset.create(KeyChange.Kind.class);
    List<Change> first = new ArrayList<>();
    request
        .cluster()
        .repository()
        .contents(to.lineage(), request.services().keys().spoolDirectory())
        .diff(
            KeyRange.prefix(prefix),
            from.get().revision(),
            to.revision(),
            change -> {
              counts.add(change.kind());
              if (first.size() < MOST) {
                first.add(
                    new Change(
                        change.kind(),
                        change.key(),
                        change.after().map(KeyVersion::revision).orElse(0L)));
              }
            });
    return new ChangesPage(
        prefix,
        Optional.of(from.get().revision()),
        Optional.of(to.revision()),
        counts.count(KeyChange.Kind.ADDED),
        counts.count(KeyChange.Kind.CHANGED),
        counts.count(KeyChange.Kind.DELETED),
        first,
        KubernetesKeys.contains(request.cluster(), prefix));
  }

  public long total() {
    return added + changed + deleted;
  }
}
