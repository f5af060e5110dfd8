package io.lodestone.repository.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Iterables;
import com.google.common.io.ByteSource;
import com.google.protobuf.ByteString;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Revision;
import io.lodestone.repository.keys.Keyset;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Reads one part after another into the same memory. */
final class ObjectBufferTest {
  private static final String NAME = "lineages/1/parts/x/000001";

  private final ObjectBuffer buffer = new ObjectBuffer();
  private final Random random = new Random(61);

  static List<ContentCipher> ciphers() {
    return List.of(ContentCipher.NONE, Keyset.generate());
  }

  @ParameterizedTest
  @MethodSource("ciphers")
  void partsOfAnySizeAreReadWholeAndTheirItemsOutliveThem(ContentCipher cipher) throws IOException {
    List<StreamItem> written = new ArrayList<>();
    List<StreamItem> read = new ArrayList<>();
    for (int size : List.of(1_000, 10, 1_000, 5 << 20, 1, (5 << 20) + 1_000, 6 << 20, 100)) {
      StreamItem item = noise(size);
      SealedObject sealed = part(cipher, item);
      written.add(item);

      OpenedObject<PartHeader> part = open(sealed.bytes().newInput(), cipher);

      assertThat(part.stored().equals(sealed.bytes())).isTrue();
      assertThat(part.sizeBytes()).isEqualTo(sealed.bytes().size());
      try (FrameReader frames = part.frames()) {
        read.add(frames.next().orElseThrow());
        assertThat(frames.next()).isEmpty();
      }
    }
    assertThat(read.equals(written)).isTrue();
  }

  @ParameterizedTest
  @MethodSource("ciphers")
  void whatIsLeftOfAnIntactPartDoesNotCompleteATruncatedOne(ContentCipher cipher)
      throws IOException {
    ByteString whole = part(cipher, noise(100)).bytes();
    for (int length = 0; length < whole.size(); length++) {
      InputStream truncated = whole.substring(0, length).newInput();
      assertThat(open(whole.newInput(), cipher).sizeBytes()).isEqualTo(whole.size());

      assertThatThrownBy(() -> open(truncated, cipher))
          .isInstanceOf(LodestoneException.class)
          .hasMessageMatching(".*(it ends here|its hash does not match).*");
    }
  }

  @Test
  void anEncryptedPartThatGoesOnForEverIsRefused() throws IOException {
    Keyset keyset = Keyset.generate();
    ByteSource part = ByteSource.wrap(part(keyset, noise(100_000)).bytes().toByteArray());

    try (InputStream endless = ByteSource.concat(Iterables.cycle(List.of(part))).openStream()) {
      assertThatThrownBy(() -> open(endless, keyset))
          .isInstanceOf(CorruptDataException.class)
          .hasMessageContaining("it exceeds the maximum object size");
    }
  }

  private OpenedObject<PartHeader> open(InputStream in, ContentCipher cipher) throws IOException {
    return OpenedObject.part(NAME, in, cipher, buffer);
  }

  private StreamItem noise(int size) {
    byte[] value = new byte[size];
    random.nextBytes(value);
    return new RevisionRecord(new Revision(2, 0), false, ByteString.copyFrom(value));
  }

  private static SealedObject part(ContentCipher cipher, StreamItem item) {
    try (FrameWriter writer = new FrameWriter(CompressedFrames.TARGET_BYTES, 1)) {
      writer.add(item);
      CompressedFrames frames = writer.take();
      FrameStatistics content = FrameStatistics.of(frames);
      return SealedObject.part(
          cipher, new PartHeader("1-1", "x", 1, content, Optional.empty()), frames);
    }
  }
}
