package io.lodestone.console.page;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.google.common.collect.EnumMultiset;
import com.google.common.collect.Multiset;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.console.keys.KeySearch;
import io.lodestone.console.keys.KubernetesKeys;
import io.lodestone.console.keys.Moment;
import io.lodestone.console.request.Parameters;
import io.lodestone.repository.contents.BackupContents;
import io.lodestone.repository.contents.KeyChange;
import io.lodestone.repository.contents.KeyVersion;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The keys that differ between a moment and a later one, by default the backup's end.
 *
 * @param from empty until a moment is chosen
 * @param added like {@code changed} and {@code deleted}, counts only the keys that contain the
 *     parameter {@code text}
 * @param matching how many of them are of the kind in the parameter {@code kind}
 * @param changes the first {@value #MOST} of those
 * @param damaged whether damage may hide when some of them were written
 * @param lag how far the backup reaches, if it is behind its cluster
 */
public record ChangesPage(
    ByteString prefix,
    Optional<Long> from,
    Optional<Long> to,
    long added,
    long changed,
    long deleted,
    long matching,
    List<Change> changes,
    boolean kubernetes,
    boolean damaged,
    Optional<String> lag,
    @JsonIgnore List<Group> groups,
    @JsonIgnore Predicate<ByteString> ofKubernetes) {
  /** No more changes than this are given a time, and sorted by it. */
  public static final int MOST_SORTED = 20_000;

  private static final int MOST = 300;

  private enum Order {
    NAME,
    TIME
  }

  /**
   * One key that differs.
   *
   * @param revision its mod revision at the later moment; 0 if it was deleted
   * @param last its last put or deletion; empty if only a base has that
   */
  public record Change(KeyChange.Kind kind, ByteString key, long revision, Optional<Write> last) {
    long lastRevision() {
      return last.map(Write::revision).orElse(revision);
    }
  }

  /**
   * A put or a deletion.
   *
   * @param at when the backup agent saw it
   * @param capturedLate whether the agent had been away, so that it may be much older
   * @param created whether the key did not exist just before
   */
  public record Write(long revision, Optional<Instant> at, boolean capturedLate, boolean created) {}

  /**
   * Changes that follow each other, and were made by one revision.
   *
   * @param shown how many of them fit on the page
   */
  public record Group(List<Change> changes, int shown) {
    public Optional<Write> write() {
      return changes.get(0).last();
    }

    /** The key if it is only one, and else the folder that has them all. */
    public ByteString path() {
      return changes.stream().map(Change::key).reduce(Group::commonFolder).orElseThrow();
    }

    /** The longest beginning of both that ends with a slash; empty if there is none. */
    private static ByteString commonFolder(ByteString one, ByteString other) {
      int folder = 0;
      for (int i = 0;
          i < Math.min(one.size(), other.size()) && one.byteAt(i) == other.byteAt(i);
          i++) {
        folder = one.byteAt(i) == '/' ? i + 1 : folder;
      }
      return one.substring(0, folder);
    }

    public boolean has(KeyChange.Kind kind) {
      return changes.stream().anyMatch(change -> change.kind == kind);
    }

    /** Whether any of the keys existed before the revision. */
    public boolean hasEarlierState() {
      return changes.stream()
          .anyMatch(change -> change.last.filter(write -> !write.created).isPresent());
    }
  }

  /** For a script: in key order by default. */
  public static ChangesPage load(ConsoleRequest request) throws IOException {
    return load(request, Order.NAME);
  }

  /** For a person: the newest first by default. */
  public static ChangesPage browse(ConsoleRequest request) throws IOException {
    return load(request, Order.TIME);
  }

  private static ChangesPage load(ConsoleRequest request, Order usual) throws IOException {
    ByteString prefix = request.prefix();
    Parameters parameters = request.parameters();
    Optional<Moment> from = request.moment();
    if (from.isEmpty()) {
      return new ChangesPage(
          prefix,
          Optional.empty(),
          Optional.empty(),
          0,
          0,
          0,
          0,
          List.of(),
          /* kubernetes= */ false,
          /* damaged= */ false,
          Optional.empty(),
          List.of(),
          key -> false);
    }
    Moment to = from.get().laterOrNewest(request.cluster(), parameters, "to");
    boolean byTime = parameters.choice("sort", Order.class).orElse(usual) == Order.TIME;
    Optional<KeyChange.Kind> kind = parameters.choice("kind", KeyChange.Kind.class);
    Predicate<ByteString> wanted = KeySearch.containing(parameters.bytes("text"));
    BackupContents backup = request.services().keys().contents(request.cluster(), to.lineage());
    Multiset<KeyChange.Kind> counts = EnumMultiset.create(KeyChange.Kind.class);
    Map<ByteString, Change> kept = new LinkedHashMap<>();
    backup.diff(
        KeyRange.prefix(prefix),
        from.get().revision(),
        to.revision(),
        change -> {
          if (wanted.test(change.key())) {
            counts.add(change.kind());
            if (kind.orElse(change.kind()) == change.kind()
                && kept.size() < (byTime ? MOST_SORTED : MOST)) {
              kept.put(
                  change.key(),
                  new Change(
                      change.kind(),
                      change.key(),
                      change.after().map(KeyVersion::revision).orElse(0L),
                      Optional.empty()));
            }
          }
        });
    boolean damaged =
        !kept.isEmpty()
            && !backup.loggedChanges(
                KeyRange.prefix(prefix),
                from.get().revision(),
                to.revision(),
                version ->
                    kept.computeIfPresent(version.key(), (key, change) -> with(change, version)));
    List<Change> changes = new ArrayList<>(kept.values());
    if (byTime) {
      changes.sort(Comparator.comparingLong(Change::lastRevision).reversed());
    }
    Predicate<ByteString> ofKubernetes = KubernetesKeys.of(request.cluster());
    return new ChangesPage(
        prefix,
        Optional.of(from.get().revision()),
        Optional.of(to.revision()),
        counts.count(KeyChange.Kind.ADDED),
        counts.count(KeyChange.Kind.CHANGED),
        counts.count(KeyChange.Kind.DELETED),
        kind.map(counts::count).orElse(counts.size()),
        changes.stream().limit(MOST).toList(),
        ofKubernetes.test(prefix),
        damaged,
        parameters.text("to").isPresent() ? Optional.empty() : to.lag(request.cluster()),
        groups(changes),
        ofKubernetes);
  }

  /** Ignores a version that cannot be the key's last, since that may lie in a gap of the log. */
  private static Change with(Change change, KeyVersion version) {
    boolean fits =
        change.kind == KeyChange.Kind.DELETED
            ? version.deleted()
            : version.revision() == change.revision;
    return fits
        ? new Change(
            change.kind,
            change.key,
            change.revision,
            Optional.of(
                new Write(
                    version.revision(),
                    version.at(),
                    version.capturedLate(),
                    version.version() == 1)))
        : change;
  }

  public long count(KeyChange.Kind kind) {
    return switch (kind) {
      case ADDED -> added;
      case CHANGED -> changed;
      case DELETED -> deleted;
    };
  }

  private static List<Group> groups(List<Change> changes) {
    List<Group> groups = new ArrayList<>();
    int end = 0;
    while (end < Math.min(MOST, changes.size())) {
      int first = end;
      while (end < changes.size()
          && changes.get(end).lastRevision() == changes.get(first).lastRevision()) {
        end++;
      }
      groups.add(new Group(changes.subList(first, end), Math.min(MOST, end) - first));
    }
    return groups;
  }
}
