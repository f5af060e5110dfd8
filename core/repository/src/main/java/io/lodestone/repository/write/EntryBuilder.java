package io.lodestone.repository.write;

import com.google.common.collect.Iterables;
import com.google.common.primitives.Longs;
import io.lodestone.concurrent.HeapShares;
import io.lodestone.repository.chain.LineageObjectNames;
import io.lodestone.repository.format.CompressedFrames;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.format.FrameStatistics;
import io.lodestone.repository.format.FrameWriter;
import io.lodestone.repository.format.IndexedBlock;
import io.lodestone.repository.format.PartHeader;
import io.lodestone.repository.format.PartReference;
import io.lodestone.repository.format.SealedObject;
import io.lodestone.repository.format.SortedIndexWriter;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.revisions.StreamItem;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.function.Supplier;

/**
 * Builds the content of an entry of the backup log. If the content is large, it is divided into
 * parts. Each part is uploaded as an object of its own while the rest of the content still arrives,
 * and the key indexes of the parts follow. So memory holds at most two parts and a few megabytes of
 * keys. Confined to the writer's thread.
 */
public final class EntryBuilder implements AutoCloseable {
  /**
   * The greatest content within an entry. Larger content becomes a part, whose keys are in a key
   * index.
   */
  private static final int MAX_INLINE_BYTES = 1 << 20;

  private static final int MAX_UNINDEXED_BYTES = 256 << 10;

  private final LineageObjectNames names;
  private final String set;
  private final WriterSettings settings;
  private final ContentCipher cipher;
  private final PartUploader uploader;
  private final FrameWriter frames;
  private final PartIndexWriter keys;
  private final List<Future<PartUploader.Stored>> parts = new ArrayList<>();
  private final List<String> stored = new ArrayList<>();

  /** Finished frames that are in no part yet. */
  private CompressedFrames held = CompressedFrames.NONE;

  private int firstNumber = 1;

  public EntryBuilder(
      LineageObjectNames names,
      String set,
      WriterSettings settings,
      ContentCipher cipher,
      PartUploader uploader) {
    this.names = names;
    this.cipher = cipher;
    this.set = set;
    this.settings = settings;
    this.frames = new FrameWriter(settings.frameBytes(), settings.compressionLevel());
    this.uploader = uploader;
    this.keys = new PartIndexWriter(indexBytes());
  }

  /** The memory that the keys of one index may take. */
  static long indexBytes() {
    return Longs.constrainToRange(HeapShares.PROCESS.bufferBytes() / 2, 512 << 10, 4 << 20);
  }

  /** The finished content: the parts, and the frames within the entry itself. */
  public record Content(CompressedFrames inline, List<PartReference> parts) {
    public static final Content NONE = new Content(CompressedFrames.NONE, List.of());
  }

  public void add(StreamItem item) throws IOException, InterruptedException {
    frames.add(item);
    if (frames.beganFrame()) {
      keys.beginFrame();
    }
    keys.add(item);
    if (frames.bytes() >= settings.partBytes() || keys.isOverfull()) {
      FrameWriter.Loan loan = frames.lend();
      uploadPart(held.concat(loan.frames()), loan.giveBack());
    }
  }

  private void uploadPart(CompressedFrames piece, Runnable afterEncryption)
      throws IOException, InterruptedException {
    int number = parts.size() + firstNumber;
    held = CompressedFrames.NONE;
    parts.add(uploadNumbered(number, piece, afterEncryption));
    keys.endPart(number, piece);
    if (keys.isFull()) {
      uploadKeys();
    }
  }

  private Future<PartUploader.Stored> uploadNumbered(
      int number, CompressedFrames piece, Runnable afterEncryption)
      throws IOException, InterruptedException {
    PartHeader header =
        new PartHeader(names.lineage(), set, number, FrameStatistics.of(piece), Optional.empty());
    return upload(
        names.part(set, number),
        () -> {
          // An unencrypted part consists of the frames themselves, and a store may keep it.
          boolean encrypts = cipher.newest().isPresent();
          SealedObject part = SealedObject.part(cipher, header, piece);
          if (encrypts) {
            afterEncryption.run();
          }
          return part;
        });
  }

  private void uploadKeys() throws IOException, InterruptedException {
    Optional<SortedIndexWriter> index = keys.take();
    if (index.isPresent()) {
      List<IndexedBlock> blocks = index.get().blocks();
      String name =
          names.sortedIndex(
              set,
              (int) blocks.get(0).place().number(),
              (int) Iterables.getLast(blocks).place().number());
      var unused = upload(name, () -> index.get().seal(cipher, name));
    }
  }

  /** The keys and times of the content within the entry itself. */
  SortedIndexWriter.Block inlineKeys() {
    return keys.inline();
  }

  private Future<PartUploader.Stored> upload(String name, Supplier<SealedObject> sealing)
      throws IOException, InterruptedException {
    stored.add(name);
    return uploader.upload(name, sealing);
  }

  /** Ends the content. When this returns, all its parts and their key indexes are durable. */
  public Content finish() throws IOException, InterruptedException {
    Content content = flush();
    frames.close();
    return content;
  }

  /**
   * Like {@link #finish}, for content that is searched for hours. Leaves little without an index.
   */
  public Content finishIndexed() throws IOException, InterruptedException {
    held = held.concat(frames.take());
    if (held.bytes().size() > MAX_UNINDEXED_BYTES) {
      uploadPart(held, () -> {});
    }
    return finish();
  }

  /** Returns the content so far, whose parts and key indexes are durable. More may be added. */
  Content flush() throws IOException, InterruptedException {
    held = held.concat(frames.take());
    if (held.bytes().size() > MAX_INLINE_BYTES) {
      uploadPart(held, () -> {});
    }
    if (!parts.isEmpty()) {
      uploadKeys();
    }
    uploader.await();
    return new Content(held, references());
  }

  /** Keeps the first part free for {@link #finishAfter}. Call it before anything is added. */
  void reserveFirstPart() {
    keys.skipPart(firstNumber++);
  }

  public boolean hasReservedPart() {
    return firstNumber > 1;
  }

  /** Ends the content, and puts {@code head}, which has no records, before all of it. */
  public Content finishAfter(List<? extends StreamItem> head)
      throws IOException, InterruptedException {
    Content rest = flush();
    head.forEach(frames::add);
    CompressedFrames first = frames.take();
    if (rest.parts().isEmpty() && first.bytes().size() + held.bytes().size() <= MAX_INLINE_BYTES) {
      held = first.concat(held);
    } else {
      parts.add(0, uploadNumbered(--firstNumber, first, () -> {}));
    }
    return finish();
  }

  private List<PartReference> references() throws IOException, InterruptedException {
    List<PartReference> references = new ArrayList<>();
    for (Future<PartUploader.Stored> upload : parts) {
      PartUploader.Stored part = PartUploader.result(upload);
      references.add(
          new PartReference(set, references.size() + firstNumber, part.bytes(), part.hash()));
    }
    return List.copyOf(references);
  }

  /** The names of the parts and key indexes so far. */
  public List<String> objects() {
    return List.copyOf(stored);
  }

  /** Deletes the objects that were stored, since the entry will never exist. */
  public void discard(ObjectStore store) throws IOException {
    for (String name : stored) {
      store.delete(name);
    }
  }

  @Override
  public void close() {
    frames.close();
  }
}
