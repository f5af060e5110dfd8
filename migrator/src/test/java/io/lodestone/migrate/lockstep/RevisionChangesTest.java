package io.lodestone.migrate.lockstep;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import java.util.List;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Deletions that are left out in memory must still be made. */
final class RevisionChangesTest {
  private static final int KEYS = 5_000;

  private final NavigableSet<ByteString> live =
      new TreeSet<>(ByteString.unsignedLexicographicalComparator());
  private final RangeDeleteMerger merger =
      new RangeDeleteMerger((from, to) -> live.subSet(from, to).size());

  RevisionChangesTest() {
    for (int i = 0; i < KEYS; i++) {
      live.add(ByteString.copyFromUtf8(key(i)));
    }
  }

  private static String key(int i) {
    return String.format(Locale.ROOT, "k%05d", i);
  }

  @Test
  void rangesBecomeTheSameOperationsAsWithoutALimit() throws Exception {
    Random random = new Random(3);
    for (int revision = 0; revision < 50; revision++) {
      MadeHistory history = new MadeHistory();
      int from = KEYS;
      while (from > 0) {
        int to = from;
        from = Math.max(0, to - 1 - random.nextInt(random.nextBoolean() ? 100 : 3_000));
        for (int i = from; i < to; i++) {
          history.delete(key(i));
        }
        if (random.nextBoolean()) {
          history.put("other" + from, "v");
        }
      }
      List<StreamItem> items = history.commit();
      RevisionChanges all = collect(items, Long.MAX_VALUE);
      RevisionChanges some = collect(items, 80_000);
      assertThat(all.isComplete()).isTrue();
      assertThat(some.isComplete()).isFalse();
      assertThat(some.records()).hasSizeLessThan(1_000);
      assertThat(merger.operations(some.records())).isEqualTo(merger.operations(all.records()));
    }
  }

  @Test
  void deletionsBetweenKeysThatStayAreRefusedIfSomeWereLeftOut() {
    MadeHistory history = new MadeHistory();
    for (int i = 0; i < KEYS; i += 2) {
      history.delete(key(i));
    }
    RevisionChanges changes = collect(history.commit(), 80_000);
    assertThatThrownBy(() -> merger.operations(changes.records()))
        .isInstanceOf(LodestoneException.class)
        .hasMessageContaining("revision 2 has more changes than one transaction can replay");
  }

  private static RevisionChanges collect(List<StreamItem> items, long mostBytes) {
    RevisionChanges changes = new RevisionChanges(mostBytes);
    for (StreamItem item : items) {
      if (item instanceof RevisionRecord record) {
        changes.add(record);
      }
    }
    return changes;
  }
}
