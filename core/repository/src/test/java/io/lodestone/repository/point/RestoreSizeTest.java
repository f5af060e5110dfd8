package io.lodestone.repository.point;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.repository.Histories;
import io.lodestone.repository.objects.MemoryObjectStore;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RestoreSizeTest {
  @Test
  void countsRowsOfBaseAndLog() throws Exception {
    ObjectStore store = new MemoryObjectStore();
    List<StreamItem> items = Histories.some(1);
    Histories.write(store, items, 20);
    RepositorySource source = Histories.source(store);
    long all = items.stream().filter(RevisionRecord.class::isInstance).count();
    long ofBase = source.at(source.plan().baseRevision()).estimateSize().rows();

    assertThat(source.estimateSize().rows()).isGreaterThan(ofBase).isLessThanOrEqualTo(all);
  }
}
