package io.lodestone.repository.objects;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterables;
import com.google.common.collect.Iterators;
import com.google.common.io.ByteStreams;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Remembers the beginnings of objects, and short listings, for one query of a backup. A query reads
 * the same headers and small entries several times. Thread-safe.
 *
 * <p>Entries, spans and parts never change, but they can be deleted. If one turns out to be
 * missing, entries were merged or have expired meanwhile, and everything is forgotten.
 */
public final class ReadCachingStore extends ForwardingStore {
  private static final int LARGEST_BYTES = 64 << 10;
  private static final int TOTAL_BYTES = 4 << 20;

  /** Less than a page, so that finding the end takes no second request. */
  private static final int LONGEST_LISTING = 999;

  private static final int LISTED_OBJECTS = 10_000;
  private static final Pattern CONTENT = Pattern.compile("/(log|spans|parts)/");

  /** The directories that change as the log grows. */
  private static final Pattern LOG_DIRECTORY = Pattern.compile("/(log|spans)/$");

  private final Predicate<String> isStable;
  private final Cache<String, ObjectHead> heads =
      CacheBuilder.newBuilder()
          .concurrencyLevel(1)
          .maximumWeight(TOTAL_BYTES)
          .weigher((String name, ObjectHead known) -> name.length() + known.bytes.size())
          .build();
  private final Cache<List<String>, Page> listings =
      CacheBuilder.newBuilder()
          .concurrencyLevel(1)
          .maximumWeight(LISTED_OBJECTS)
          .weigher((List<String> query, Page page) -> 1 + page.objects.size())
          .build();
  private final Set<String> missing = ConcurrentHashMap.newKeySet();
  private final Map<String, FolderListing> folders = new ConcurrentHashMap<>();

  /** The first objects of a listing, and whether they are all. */
  private record Page(List<StoredObject> objects, boolean complete) {
    boolean reachesBeyond(String name) {
      return complete || Iterables.getLast(objects).name().compareTo(name) > 0;
    }
  }

  /** The first bytes of an object, and whether they are all. */
  private record ObjectHead(ByteString bytes, boolean complete) {}

  /**
   * @param isStable whether the listing of a prefix, or the absence of a name, may be remembered
   */
  public ReadCachingStore(ObjectStore store, Predicate<String> isStable) {
    super(store);
    this.isStable = isStable;
  }

  /** Remembers all answers of a bucket, for a reader that wants the state of one moment. */
  public static ObjectStore forReport(ObjectStore store) {
    return ObjectStores.isRemote(store.location())
        ? new ReadCachingStore(store, any -> true)
        : store;
  }

  @Override
  public void overwrite(String name, ByteString bytes) throws IOException {
    super.overwrite(name, bytes);
    changed(name);
  }

  @Override
  public boolean create(String name, ByteString bytes) throws IOException {
    changed(name);
    return super.create(name, bytes);
  }

  @Override
  public void delete(String name) throws IOException {
    super.delete(name);
    changed(name);
  }

  @Override
  public InputStream read(String name, long offset, long length) throws IOException {
    if (missing.contains(name)) {
      throw new MissingObjectException(location(), name);
    }
    ObjectHead known = heads.getIfPresent(name);
    if (known != null
        && offset < known.bytes.size()
        && (known.complete || length <= known.bytes.size() - offset)) {
      return ByteStreams.limit(known.bytes.substring((int) offset).newInput(), length);
    }
    try {
      InputStream in = super.read(name, offset, length);
      if (name.endsWith("/writer.json")) {
        // An older listing would lack the entry that this heartbeat names.
        listings.asMap().keySet().removeIf(query -> LOG_DIRECTORY.matcher(query.get(0)).find());
      }
      return offset == 0 ? remember(name, in, length) : in;
    } catch (MissingObjectException e) {
      if (CONTENT.matcher(name).find()) {
        forget();
      } else if (isStable.test(name)) {
        missing.add(name);
      }
      throw e;
    }
  }

  @Override
  public OptionalLong size(String name) throws IOException {
    ObjectHead known = heads.getIfPresent(name);
    if (known != null && known.complete && isStable.test(name) && !CONTENT.matcher(name).find()) {
      return OptionalLong.of(known.bytes.size());
    }
    OptionalLong size = super.size(name);
    if (size.isEmpty() && CONTENT.matcher(name).find()) {
      forget();
    }
    return size;
  }

  private void changed(String name) {
    heads.invalidate(name);
    missing.remove(name);
    folders.keySet().removeIf(name::startsWith);
    listings.asMap().keySet().removeIf(query -> name.startsWith(query.get(0)));
  }

  private void forget() {
    heads.invalidateAll();
    listings.invalidateAll();
    folders.clear();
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
    Page page = page(prefix, startAfter);
    Iterator<StoredObject> known =
        Iterators.filter(
            page.objects.iterator(), object -> object.name().compareTo(startAfter) > 0);
    if (page.complete) {
      return known;
    }
    String restAfter = Comparators.max(startAfter, Iterables.getLast(page.objects).name());
    // The rest is requested only by a reader that gets there.
    return Iterators.concat(
        known,
        Iterators.concat(
            Iterators.transform(List.of(restAfter).iterator(), name -> listRest(prefix, name))));
  }

  private Iterator<StoredObject> listRest(String prefix, String startAfter) {
    try {
      return super.list(prefix, startAfter);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public FolderListing listFolder(String folder) throws IOException {
    FolderListing listing = folders.get(folder);
    if (listing == null) {
      listing = super.listFolder(folder);
      if (isStable.test(folder)) {
        folders.put(folder, listing);
      }
    }
    return listing;
  }

  /**
   * Reuses a page that began earlier, but never requests one: in a versioned bucket, the earlier
   * names may be millions of delete markers.
   */
  private Page page(String prefix, String startAfter) throws IOException {
    Page page =
        listings.asMap().entrySet().stream()
            .filter(known -> known.getKey().get(0).equals(prefix))
            .filter(known -> known.getKey().get(1).compareTo(startAfter) <= 0)
            .filter(known -> known.getValue().reachesBeyond(startAfter))
            .max(Comparator.comparing(known -> known.getKey().get(1)))
            .map(Map.Entry::getValue)
            .orElse(null);
    if (page == null) {
      Iterator<StoredObject> listed = super.list(prefix, startAfter);
      List<StoredObject> first = ImmutableList.copyOf(Iterators.limit(listed, LONGEST_LISTING));
      page = new Page(first, !listed.hasNext());
      listings.put(List.of(prefix, startAfter), page);
    }
    return page;
  }
}
