package io.lodestone.repository.format;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The bytes {@code [from, to)} of an object or of its content. Immutable. */
@NullMarked
public record Extent(int from, int to) {
  public Extent {
    if (from < 0 || to < from || to > SealedObject.MAX_BYTES) {
      throw new IllegalArgumentException("the bytes from " + from + " to " + to);
    }
  }

  public int length() {
    return to - from;
  }

  public boolean contains(Extent other) {
    return from <= other.from && other.to <= to;
  }

  /** Returns the bytes of {@code inner}, given those of this extent. */
  public ByteString slice(ByteString bytes, Extent inner) {
    return bytes.substring(inner.from - from, inner.to - from);
  }

  /** Joins ascending extents that are less than {@code gap} bytes apart. */
  public static List<Extent> join(List<Extent> extents, int gap) {
    List<Extent> joined = new ArrayList<>();
    for (Extent next : extents) {
      int last = joined.size() - 1;
      if (last >= 0 && next.from - joined.get(last).to < gap) {
        joined.set(last, new Extent(joined.get(last).from, next.to));
      } else {
        joined.add(next);
      }
    }
    return joined;
  }
}
