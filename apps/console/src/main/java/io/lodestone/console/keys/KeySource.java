package io.lodestone.console.keys;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.PagedRange;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;

/** Reads the keys of one state, now or in the past, in key order and a page at a time. */
interface KeySource {
  /** Opens a range. With {@code keysOnly}, the sizes of values may be 0. */
  Pages open(KeyRange range, boolean keysOnly);

  /** The pages of one range. Confined to one thread. */
  interface Pages {
    boolean hasNext();

    Page next() throws IOException, InterruptedException;
  }

  /**
   * Some keys. May be empty, although more follow.
   *
   * @param total the number of keys in the whole range, if the source has counted them
   */
  record Page(List<Row> rows, OptionalLong total) {}

  /** One key. A backup's index has the size of its value, but not the value. */
  record Row(KeyValue stored, long valueBytes) {
    ByteString key() {
      return stored.getKey();
    }
  }

  /** The running cluster at a revision, 0 for its newest. Needs no quorum. */
  static KeySource of(EtcdConnection cluster, long revision) {
    return (range, keysOnly) ->
        new ClusterPages(new PagedRange(cluster, range, keysOnly).withoutQuorum(), revision);
  }
}
