package io.lodestone.repository.moments;

import com.google.protobuf.ByteString;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem.Complete;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds mass deletions in the changes of a cluster. A decline begins with a deletion, and ends when
 * the number of keys is back, or has not fallen further for {@link #PAUSE}. It is a mass deletion
 * if it took {@value #MANY} keys, or a tenth of all and at least {@value #FEW}.
 *
 * <p>Kubernetes marks an object before it deletes it, and would delete a restored one again. So a
 * decline begins with the last minute's first change of an object that it deletes, or of any
 * namespace or custom resource definition. Events come and go by themselves, and do not count.
 * Confined to one thread.
 */
final class DeletionDetector {
  static final int MANY = 100;
  static final int FEW = 10;
  static final Duration PAUSE = Duration.ofSeconds(30);
  static final Duration MARKING = Duration.ofMinutes(1);

  private static final int MOST_REMEMBERED = 100_000;
  private static final ByteString KUBERNETES = ByteString.copyFromUtf8("/registry/");
  private static final ByteString EVENTS = ByteString.copyFromUtf8("/registry/events/");
  private static final List<ByteString> OWNERS =
      List.of(
          ByteString.copyFromUtf8("/registry/namespaces/"),
          ByteString.copyFromUtf8("/registry/apiextensions.k8s.io/customresourcedefinitions/"));

  /**
   * @param before the last revision that the deletion has not touched
   * @param prefix what all deleted keys begin with
   */
  record MassDeletion(Complete before, long keys, ByteString prefix) {}

  private record Update(ByteString key, Complete before) {}

  private final List<MassDeletion> found = new ArrayList<>();
  private final Deque<Update> updates = new ArrayDeque<>();
  private Complete last;
  private long keys;
  private Optional<Decline> decline = Optional.empty();

  /** The deletions of the revision in progress, which has no time yet. */
  private long deleted;

  private final class Decline {
    private final long keysBefore = keys;
    private final Map<ByteString, Complete> marked = new HashMap<>();
    private Complete before = last;
    private ByteString prefix;
    private long deepest;
    private Instant deepestAt = last.at();

    Decline(ByteString firstKey) {
      prefix = firstKey;
      for (Update update : updates) {
        marked.putIfAbsent(update.key(), update.before());
        if (OWNERS.stream().anyMatch(update.key()::startsWith)) {
          beginAt(update.before());
        }
      }
    }

    void deleted(ByteString key) {
      Optional.ofNullable(marked.get(key)).ifPresent(this::beginAt);
      int common = 0;
      while (common < Math.min(prefix.size(), key.size())
          && prefix.byteAt(common) == key.byteAt(common)) {
        common++;
      }
      prefix = prefix.substring(0, common);
    }

    private void beginAt(Complete earlier) {
      before = earlier.revision() < before.revision() ? earlier : before;
    }
  }

  /**
   * @param keys how many the cluster had at {@code start}
   */
  DeletionDetector(Complete start, long keys) {
    this.last = start;
    this.keys = keys;
  }

  /** How a row changes the number of keys that count. */
  static int change(RevisionRecord row, long compactRevision) {
    if (row.key().isEmpty() || row.key().startsWith(EVENTS)) {
      return 0;
    }
    if (row.main() <= compactRevision) {
      return row.tombstone() ? 0 : 1;
    }
    return row.tombstone() ? -1 : row.keyValue().getVersion() == 1 ? 1 : 0;
  }

  void row(RevisionRecord row) {
    int change = change(row, 0);
    if (change < 0) {
      if (decline.isEmpty()) {
        decline = Optional.of(new Decline(copy(row.key())));
      }
      decline.get().deleted(row.key());
      deleted++;
    } else if (change == 0 && row.key().startsWith(KUBERNETES)) {
      updates.addLast(new Update(copy(row.key()), last));
    }
    keys += change;
  }

  private static ByteString copy(ByteString slice) {
    return ByteString.copyFrom(slice.toByteArray());
  }

  void complete(Complete mark) {
    last = mark;
    while (!updates.isEmpty()
        && (updates.size() > MOST_REMEMBERED || isOlder(updates.getFirst().before(), MARKING))) {
      updates.removeFirst();
    }
    if (decline.isPresent()) {
      Decline present = decline.get();
      long fallen = present.keysBefore - keys;
      if (deleted > 0 && fallen > present.deepest) {
        present.deepest = fallen;
        present.deepestAt = mark.at();
      } else if (fallen <= 0 || present.deepestAt.plus(PAUSE).isBefore(mark.at())) {
        endDecline();
      }
    }
    deleted = 0;
  }

  private boolean isOlder(Complete mark, Duration age) {
    return mark.at().plus(age).isBefore(last.at());
  }

  /** Takes a base after revisions that were never captured, of which only the sum is known. */
  void gap(Complete mark, long keysThen) {
    endDecline();
    if (isMass(keys - keysThen, keys)) {
      found.add(new MassDeletion(last, keys - keysThen, ByteString.EMPTY));
    }
    updates.clear();
    last = mark;
    keys = keysThen;
  }

  private void endDecline() {
    decline
        .filter(ended -> isMass(ended.deepest, ended.keysBefore))
        .ifPresent(ended -> found.add(new MassDeletion(ended.before, ended.deepest, ended.prefix)));
    decline = Optional.empty();
  }

  private static boolean isMass(long deleted, long of) {
    return deleted >= MANY || (deleted >= FEW && deleted * 10 >= of);
  }

  /** Returns all that were found, the oldest first. */
  List<MassDeletion> finish() {
    endDecline();
    return List.copyOf(found);
  }
}
