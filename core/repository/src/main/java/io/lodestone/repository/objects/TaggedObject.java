package io.lodestone.repository.objects;

import com.google.common.io.ByteStreams;
import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** An object's content with the entity tag that the server has sent for it. Immutable. */
@NullMarked
public record TaggedObject(ByteString bytes, String tag) {
  private static final int MAX_BYTES = 64 << 20;

  /** Reads a whole answer, since a part must never be stored in its place. Empty without a tag. */
  public static Optional<TaggedObject> read(String name, InputStream body, @Nullable String tag)
      throws IOException {
    ByteString bytes = ByteString.readFrom(ByteStreams.limit(body, MAX_BYTES + 1L));
    if (bytes.size() > MAX_BYTES) {
      throw new LodestoneException(
          name + " is larger than any object of a repository", "move it out of the repository");
    }
    return Optional.ofNullable(tag).map(known -> new TaggedObject(bytes, known));
  }
}
