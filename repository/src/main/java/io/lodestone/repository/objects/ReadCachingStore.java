package io.lodestone.repository.objects;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterators;
import com.google.common.io.ByteStreams;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;

/**
 * Remembers the beginnings of objects, and short listings, for one query of a backup. A query reads
 * the same headers and small entries several times. Thread-safe.
 *
 * <p>Entries, spans and parts never change, but they can be deleted. If an object turns out to be
 * missing, entries were merged or have expired meanwhile, and everything is forgotten. Only for
 * readers.
 */
public final class ReadCachingStore extends ForwardingStore {
  private static final int LARGEST_BYTES = 64 << 10;
  private static final int TOTAL_BYTES = 4 << 20;
  private static final int LONGEST_LISTING = 100;
  private static final int LISTINGS = 100;

  private final Predicate<String> isStable;
  private final Cache<String, ObjectHead> heads =
      CacheBuilder.newBuilder()
          .concurrencyLevel(1)
          .maximumWeight(TOTAL_BYTES)
          .weigher((String name, ObjectHead known) -> name.length() + known.bytes.size())
          .build();
  private final Cache<List<String>, List<StoredObject>> listings =
      CacheBuilder.newBuilder().maximumSize(LISTINGS).build();

  /** The first bytes of an object, and whether they are all. */
  private record ObjectHead(ByteString bytes, boolean complete) {}

  /**
   * @param isStable whether the listing of a prefix may be remembered
   */
  public ReadCachingStore(ObjectStore store, Predicate<String> isStable) {
    super(store);
    this.isStable = isStable;
  }

  @Override
  public InputStream read(String name, long offset, long length) throws IOException {
    ObjectHead known = heads.getIfPresent(name);
    if (known != null
        && offset < known.bytes.size()
        && (known.complete || length <= known.bytes.size() - offset)) {
      return ByteStreams.limit(known.bytes.substring((int) offset).newInput(), length);
    }
    try {
      InputStream in = super.read(name, offset, length);
      return offset == 0 ? remember(name, in, length) : in;
    } catch (MissingObjectException e) {
      heads.invalidateAll();
      listings.invalidateAll();
      throw e;
    }
  }

  private InputStream remember(String name, InputStream in, long length) throws IOException {
    try {
      ByteString bytes = ByteString.copyFrom(in.readNBytes(LARGEST_BYTES));
      heads.put(name, new ObjectHead(bytes, bytes.size() < Math.min(length, LARGEST_BYTES)));
      return new SequenceInputStream(bytes.newInput(), in);
    } catch (IOException | RuntimeException e) {
      in.close();
      throw e;
    }
  }

  @Override
  public Iterator<StoredObject> list(String prefix, String startAfter) throws IOException {
    if (!isStable.test(prefix)) {
      return super.list(prefix, startAfter);
    }
    List<StoredObject> known = listings.getIfPresent(List.of(prefix, startAfter));
    if (known != null) {
      return known.iterator();
    }
    Iterator<StoredObject> listed = super.list(prefix, startAfter);
    List<StoredObject> first = ImmutableList.copyOf(Iterators.limit(listed, LONGEST_LISTING));
    if (!listed.hasNext()) {
      listings.put(List.of(prefix, startAfter), first);
    }
    return Iterators.concat(first.iterator(), listed);
  }
}
