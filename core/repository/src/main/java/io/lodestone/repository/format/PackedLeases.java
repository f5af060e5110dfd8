package io.lodestone.repository.format;

import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.LeaseState;
import java.util.Base64;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * A table of leases in a header, compressed like the content of an entry. Immutable.
 *
 * @param content the counts of the frames
 */
@NullMarked
public record PackedLeases(FrameStatistics content, String framesBase64) {
  private static final int FRAME_BYTES = 128 << 10;

  public PackedLeases {
    Objects.requireNonNull(content);
    Objects.requireNonNull(framesBase64);
  }

  /** Empty if the table would not leave room for the rest of a header. */
  public static Optional<PackedLeases> of(Stream<LeaseState> leases) {
    try (FrameWriter writer = new FrameWriter(FRAME_BYTES, 1)) {
      leases.forEachOrdered(writer::add);
      CompressedFrames frames = writer.take();
      String text = Base64.getEncoder().encodeToString(frames.bytes().toByteArray());
      return text.length() > SealedObject.MAX_HEADER_BYTES / 2
          ? Optional.empty()
          : Optional.of(new PackedLeases(FrameStatistics.of(frames), text));
    }
  }

  /**
   * @param object the name of the entry, for errors
   */
  void forEach(String object, Consumer<StreamItem> action) {
    byte[] bytes = decode(object);
    try (FrameReader frames = new FrameReader(object, bytes, 0, bytes.length, content)) {
      for (Optional<StreamItem> item = frames.next(); item.isPresent(); item = frames.next()) {
        action.accept(item.get());
      }
    }
  }

  private byte[] decode(String object) {
    try {
      return Base64.getDecoder().decode(framesBase64);
    } catch (IllegalArgumentException e) {
      throw CorruptionErrors.corrupt(object, 0, "its lease table is invalid", e);
    }
  }
}
