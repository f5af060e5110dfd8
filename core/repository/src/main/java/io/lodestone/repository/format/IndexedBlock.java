package io.lodestone.repository.format;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import io.lodestone.revisions.StreamItem.Complete;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The unit that a {@link SortedIndex} lets a search skip: a frame of a part, or a whole entry.
 * Immutable.
 *
 * @param firstRevision the main revision of its first record; 0 without records
 * @param marks some of its Completes, as {@link TimeMarks} chooses them
 */
@NullMarked
public record IndexedBlock(
    Place place, long records, long firstRevision, long lastRevision, List<Complete> marks) {

  /**
   * Where a block is.
   *
   * @param number of its part, or the seq of its entry
   * @param extent of a frame within the content of its part; empty for an entry
   * @param links of an entry: the hash of the entry before, and its own; none for a frame
   */
  public record Place(long number, Extent extent, List<Sha256> links) {
    public static Place ofFrame(int part, Extent extent) {
      return new Place(part, extent, List.of());
    }

    public static Place ofEntry(long seq, Sha256 previous, Sha256 hash) {
      return new Place(seq, new Extent(0, 0), List.of(previous, hash));
    }
  }

  void writeTo(CodedOutputStream out) throws IOException {
    out.writeUInt64NoTag(place.number);
    out.writeUInt32NoTag(place.extent.from());
    out.writeUInt32NoTag(place.extent.length());
    out.writeUInt32NoTag(place.links.size());
    for (Sha256 link : place.links) {
      out.writeRawBytes(link.bytes().toByteArray());
    }
    out.writeUInt64NoTag(records);
    out.writeUInt64NoTag(firstRevision);
    out.writeUInt64NoTag(lastRevision - firstRevision);
    out.writeUInt32NoTag(marks.size());
    for (Complete mark : marks) {
      out.writeUInt64NoTag(mark.revision());
      Instant at = mark.at();
      out.writeSInt64NoTag(at.getEpochSecond());
      out.writeUInt32NoTag(at.getNano());
    }
  }

  static IndexedBlock readFrom(CodedInputStream in) throws IOException {
    long number = in.readUInt64();
    int from = in.readUInt32();
    Extent extent = new Extent(from, from + in.readUInt32());
    List<Sha256> links = new ArrayList<>();
    for (int left = in.readUInt32(); left > 0; left--) {
      links.add(Sha256.stored(in.readRawBytes(Sha256.LENGTH), 0));
    }
    long records = in.readUInt64();
    long first = in.readUInt64();
    long last = first + in.readUInt64();
    List<Complete> marks = new ArrayList<>();
    for (int left = in.readUInt32(); left > 0; left--) {
      marks.add(
          new Complete(in.readUInt64(), Instant.ofEpochSecond(in.readSInt64(), in.readUInt32())));
    }
    return new IndexedBlock(new Place(number, extent, links), records, first, last, marks);
  }
}
