package io.lodestone.repository;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.ImmutableList;
import io.lodestone.repository.objects.ForwardingStore;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.StoredObject;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A bucket in memory that counts the delete markers which S3 would pass to fill its pages. */
@NullMarked
final class MarkerCountingBucket extends ForwardingStore {
  private static final int PAGE = 1_000;

  private final NavigableSet<String> markers = new ConcurrentSkipListSet<>();
  private final Set<String> passed = ConcurrentHashMap.newKeySet();

  MarkerCountingBucket(ObjectStore store) {
    super(store);
  }

  /** The markers in {@code log/} that listings have passed since the last call. */
  List<String> takePassed() {
    List<String> taken = passed.stream().filter(name -> name.contains("/log/")).toList();
    passed.clear();
    return taken;
  }

  @Override
  public String location() {
    return "s3://versioned";
  }

  @Override
  public void delete(String name) throws IOException {
    super.delete(name);
    markers.add(name);
  }

  @Override
  public Iterator<StoredObject> list(String prefix, String startAfter) throws IOException {
    List<StoredObject> all = ImmutableList.copyOf(super.list(prefix, startAfter));
    return new AbstractIterator<>() {
      private int next;

      @Override
      protected @Nullable StoredObject computeNext() {
        if (next % PAGE == 0) {
          // The server looks for one more object, to tell whether the page is the last.
          String end = next + PAGE < all.size() ? all.get(next + PAGE).name() : "~";
          markers.subSet(startAfter, false, end, false).stream()
              .filter(name -> name.startsWith(prefix))
              .forEach(passed::add);
        }
        return next < all.size() ? all.get(next++) : endOfData();
      }
    };
  }
}
