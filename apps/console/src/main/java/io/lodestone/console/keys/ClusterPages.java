package io.lodestone.console.keys;

import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.client.PagedRange;
import java.util.OptionalLong;

/** Pages through a range of the running cluster. Confined to one thread. */
final class ClusterPages implements KeySource.Pages {
  private final PagedRange range;
  private final long revision;

  /** Only the first request covers the whole range, so only its count is the total. */
  private boolean first = true;

  ClusterPages(PagedRange range, long revision) {
    this.range = range;
    this.revision = revision;
  }

  @Override
  public boolean hasNext() {
    return range.hasNext();
  }

  @Override
  public KeySource.Page next() {
    RangeResponse page = range.next(revision);
    OptionalLong total = first ? OptionalLong.of(page.getCount()) : OptionalLong.empty();
    first = false;
    return new KeySource.Page(
        page.getKvsList().stream()
            .map(row -> new KeySource.Row(row, row.getValue().size()))
            .toList(),
        total);
  }
}
