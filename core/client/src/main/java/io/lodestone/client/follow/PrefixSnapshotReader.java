package io.lodestone.client.follow;

import com.google.protobuf.ByteString;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.KeyRange;
import io.lodestone.api.KeyText;
import io.lodestone.api.Revision;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.api.etcdserverpb.ResponseHeader;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.Kine;
import io.lodestone.client.PagedRange;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.files.BulkFiles;
import io.lodestone.revisions.files.PrivateFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the keys of a range at one revision. Fetches them page by page into a file, and then
 * returns them in the order of their last change. Holds one page in memory, and some 40 bytes for
 * each key. Confined to one thread.
 */
final class PrefixSnapshotReader implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PrefixSnapshotReader.class);

  private final Path file;
  private final FileChannel values;
  private final ResponseHeader header;
  private final List<Place> places;
  private final Set<Long> kineLeases;
  private int next;
  private long main;
  private long sub;

  /**
   * The place of a key's row in the file; keys of one revision keep the order in which they came.
   */
  private record Place(long main, long offset, int size) {}

  private PrefixSnapshotReader(
      Path file,
      FileChannel values,
      ResponseHeader header,
      List<Place> places,
      Set<Long> kineLeases) {
    this.kineLeases = kineLeases;
    this.file = file;
    this.values = values;
    this.header = header;
    this.places = places;
  }

  /**
   * Downloads the keys into a file.
   *
   * @param revision the wanted revision; the newest one is read for 0, or if the cluster no longer
   *     has the wanted one
   * @param directory where the file is kept until this is closed
   */
  public static PrefixSnapshotReader fetch(
      EtcdConnection connection, KeyRange keys, long revision, Path directory) throws IOException {
    try {
      return warned(fetchAt(new PagedRange(connection, keys), revision, directory), keys);
    } catch (StoreException e) {
      boolean gone = e.code() == ErrorCode.COMPACTED || e.code() == ErrorCode.FUTURE_REVISION;
      if (!gone || revision == 0) {
        throw e;
      }
      return warned(fetchAt(new PagedRange(connection, keys), 0, directory), keys);
    }
  }

  /**
   * Fetches the keys as the first member that responds has them, which may lag behind the others.
   */
  public static PrefixSnapshotReader fetchWithoutQuorum(
      EtcdConnection connection, KeyRange keys, Path directory) throws IOException {
    return warned(fetchAt(PagedRange.serializable(connection, keys), 0, directory), keys);
  }

  /** A mistyped prefix is no error: keys that begin with it may follow. */
  private static PrefixSnapshotReader warned(PrefixSnapshotReader base, KeyRange keys) {
    if (base.places.isEmpty()) {
      LOG.atWarn()
          .addKeyValue("prefix", KeyText.of(keys.start()))
          .addKeyValue("revision", base.revision())
          .addKeyValue("hint", "check the prefix")
          .log("no key begins with this prefix");
    }
    return base;
  }

  private static PrefixSnapshotReader fetchAt(PagedRange pages, long revision, Path directory)
      throws IOException {
    Path file = Files.createTempFile(PrivateFiles.createDirectories(directory), "prefix-", ".base");
    FileChannel values = BulkFiles.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
    boolean fetched = false;
    try {
      List<Place> places = new ArrayList<>();
      Set<Long> kineLeases = new TreeSet<>();
      ResponseHeader header = fetchAll(pages, revision, values, places, kineLeases);
      places.sort(Comparator.comparingLong(Place::main));
      fetched = true;
      return new PrefixSnapshotReader(file, values, header, places, kineLeases);
    } finally {
      if (!fetched) {
        values.close();
        BulkFiles.delete(file);
      }
    }
  }

  /** Fetches all pages. Returns the header of the first one, with the revision of all pages. */
  private static ResponseHeader fetchAll(
      PagedRange pages, long revision, FileChannel values, List<Place> places, Set<Long> kineLeases)
      throws IOException {
    RangeResponse page = pages.next(revision);
    long at = revision == 0 ? page.getHeader().getRevision() : revision;
    ResponseHeader header = page.getHeader().toBuilder().setRevision(at).build();
    while (true) {
      for (KeyValue kv : page.getKvsList()) {
        places.add(write(values, kv));
        if (kv.getLease() != 0 && pages.isOfKine()) {
          kineLeases.add(kv.getLease());
        }
      }
      if (!pages.hasNext()) {
        return header;
      }
      page = pages.next(at);
    }
  }

  private static Place write(FileChannel values, KeyValue kv) throws IOException {
    ByteBuffer bytes = kv.toByteString().asReadOnlyByteBuffer();
    Place place = new Place(kv.getModRevision(), values.position(), bytes.remaining());
    while (bytes.hasRemaining()) {
      int unused = values.write(bytes);
    }
    return place;
  }

  /** The revision of all keys. */
  public long revision() {
    return header.getRevision();
  }

  /** The leases of the keys, if their ids tell all about them, as kine's do. */
  public List<StreamItem.LeaseState> leases() {
    return kineLeases.stream().map(Kine::lease).toList();
  }

  /** The member that responded first. */
  public long memberId() {
    return header.getMemberId();
  }

  /**
   * The next row; empty at the end. Sub revisions count the rows of a revision that are in the
   * range.
   */
  public Optional<RevisionRecord> next() throws IOException {
    if (next == places.size()) {
      return Optional.empty();
    }
    Place place = places.get(next++);
    sub = place.main() == main ? sub + 1 : 0;
    main = place.main();
    ByteBuffer bytes = ByteBuffer.allocate(place.size());
    while (bytes.hasRemaining()) {
      if (values.read(bytes, place.offset() + bytes.position()) < 0) {
        throw new IOException(file + " was truncated");
      }
    }
    ByteString value = ByteString.copyFrom(bytes.flip());
    return Optional.of(new RevisionRecord(new Revision(main, sub), false, value));
  }

  @Override
  public void close() throws IOException {
    values.close();
    BulkFiles.delete(file);
  }
}
