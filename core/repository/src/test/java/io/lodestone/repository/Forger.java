package io.lodestone.repository;

import com.google.common.primitives.Ints;
import com.google.protobuf.ByteString;
import io.lodestone.api.Revision;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.repository.chain.ChainLink;
import io.lodestone.repository.chain.EntryContentStream;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.SpanName;
import io.lodestone.repository.format.CompressedFrames;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.EntryHeader.Claim;
import io.lodestone.repository.format.EntryHeader.First;
import io.lodestone.repository.format.EntryHeader.Kind;
import io.lodestone.repository.format.FrameStatistics;
import io.lodestone.repository.format.FrameWriter;
import io.lodestone.repository.format.HeaderJson;
import io.lodestone.repository.format.LogState;
import io.lodestone.repository.format.OpenedObject;
import io.lodestone.repository.format.PartReference;
import io.lodestone.repository.format.SealedObject;
import io.lodestone.repository.format.Sha256;
import io.lodestone.repository.format.Span;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.write.FencedLogWriter;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Complete;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;

/**
 * Edits a test's repository without its keyset, and makes all checksums and hashes fit. It may know
 * the plaintext, so that a forgery differs from the original only in its values.
 */
@NullMarked
final class Forger {
  static final ByteString VALUE = ByteString.copyFromUtf8("forged");
  static final int HASH_BYTES = 32;

  private static final int HEADER_OFFSET = 16;

  private final ObjectStore store;

  Forger(ObjectStore store) {
    this.store = store;
  }

  private EntryLog log() {
    return new EntryLog(store, ContentCipher.NONE, Histories.LINEAGE);
  }

  ByteString bytes(String name) throws IOException {
    try (InputStream in = store.read(name, 0, Integer.MAX_VALUE)) {
      return ByteString.readFrom(in);
    }
  }

  /** Changes the header and the stored content of a sealed object. */
  void edit(String name, UnaryOperator<String> header, UnaryOperator<ByteString> content)
      throws IOException {
    ByteString old = bytes(name);
    int end = HEADER_OFFSET + old.substring(12, 16).asReadOnlyByteBuffer().getInt();
    ByteString json =
        ByteString.copyFromUtf8(header.apply(old.substring(HEADER_OFFSET, end).toStringUtf8()));
    store.overwrite(
        name,
        envelope(
            old.substring(0, 12).concat(number(json.size())).concat(json),
            content.apply(old.substring(end + 4, old.size() - HASH_BYTES))));
  }

  /** The head of an object up to its checksum, with the magic of {@code like}. */
  static ByteString head(ByteString like, int version, Object header) {
    ByteString json = HeaderJson.write(header);
    return like.substring(0, 8).concat(number(version)).concat(number(json.size())).concat(json);
  }

  static ByteString envelope(ByteString head, ByteString content) {
    CRC32C crc = new CRC32C();
    crc.update(head.toByteArray());
    ByteString body = head.concat(number((int) crc.getValue())).concat(content);
    return body.concat(ByteString.fromHex(Sha256.of(body).hex()));
  }

  private static ByteString number(int value) {
    return ByteString.copyFrom(Ints.toByteArray(value));
  }

  /** Replaces an entry by a plain one with the items of {@code original}, but other values. */
  void replaceValues(EntryLog original, long seq) throws IOException {
    OpenedObject<EntryHeader> entry = original.read(seq);
    storePlain(entry.header(), entry.header().span(), List.of(), forgedItems(original, entry));
  }

  /** Hides a segment behind a plain span that links to both of its neighbours. */
  void coverWithSpan(EntryLog original, long seq) throws IOException {
    OpenedObject<EntryHeader> entry = original.read(seq);
    Span span =
        new Span(entry.header().firstSeq(), 9, ChainLink.of(entry).hash(), "1", Optional.empty());
    storePlain(entry.header(), Optional.of(span), List.of(), forgedItems(original, entry));
  }

  /** Replaces an entry by a plain header that lists only the first of its encrypted parts. */
  void keepParts(EntryHeader header, int count) throws IOException {
    storePlain(header, header.span(), header.parts().subList(0, count), List.of());
  }

  /** Replaces every key index by a plain one, which says that its parts have no records. */
  void clearKeyIndexes() throws IOException {
    for (String name : Harm.names(store, log().names().parts())) {
      if (log().names().isKeyIndex(name)) {
        long size = log().readKeyIndex(name).header().content().bytes();
        edit(
            name,
            json ->
                json.replaceFirst(",\"encryption\":\\{[^}]*}", "")
                    .replaceAll("\"(records|firstRevision|lastRevision)\":\\d+", "\"$1\":0"),
            filters -> ByteString.copyFrom(new byte[(int) size]));
      }
    }
  }

  /** Declares the entries {@code [first, last]} expired, with links that fit. */
  void expire(long first, long last) throws IOException {
    EntryHeader begin = log().header(first);
    OpenedObject<EntryHeader> end = log().read(last);
    Span span =
        new Span(begin.firstSeq(), 0, ChainLink.of(end).hash(), "1", Optional.of(Instant.EPOCH));
    EntryHeader old = end.header();
    store(
        new EntryHeader(
            Kind.EXPIRED,
            old.lineage(),
            old.epoch(),
            old.seq(),
            begin.previous(),
            old.state(),
            FrameStatistics.NONE,
            List.of(),
            old.leases(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.of(span),
            Optional.empty()),
        CompressedFrames.NONE);
  }

  /** Appends a CLAIM, and returns its name. */
  String appendClaim() throws IOException {
    OpenedObject<EntryHeader> last = last();
    return store(
        FencedLogWriter.claimAfter(
                last.header().lineage(),
                Optional.of(last.header()),
                ChainLink.of(last),
                new Claim(Histories.HOLDER, Instant.EPOCH, "1"))
            .header(),
        CompressedFrames.NONE);
  }

  /** Appends a plain segment with one more revision, and returns its name. */
  String appendSegment() throws IOException {
    OpenedObject<EntryHeader> last = last();
    EntryHeader old = last.header();
    LogState was = old.state();
    long revision = was.revision() + 1;
    KeyValue put =
        KeyValue.newBuilder()
            .setKey(ByteString.copyFromUtf8("key-1"))
            .setValue(VALUE)
            .setCreateRevision(revision)
            .setModRevision(revision)
            .setVersion(1)
            .build();
    CompressedFrames frames =
        frames(
            List.of(
                RevisionRecord.put(new Revision(revision, 0), put),
                new Complete(revision, was.at())));
    return store(
        new EntryHeader(
            Kind.SEGMENT,
            old.lineage(),
            old.epoch(),
            old.seq() + 1,
            ChainLink.of(last).hash(),
            new LogState(
                was.baseSeq(), revision, was.at(), was.compactScheduled(), was.compactFinished()),
            FrameStatistics.of(frames),
            List.of(),
            old.leases(),
            Optional.of(new First(revision, was.at())),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty()),
        frames);
  }

  private OpenedObject<EntryHeader> last() throws IOException {
    return log().read(log().lastKnownSeq().orElseThrow());
  }

  private static List<StreamItem> forgedItems(EntryLog original, OpenedObject<EntryHeader> entry)
      throws IOException {
    List<StreamItem> items = new ArrayList<>();
    try (EntryContentStream content = new EntryContentStream(original, entry)) {
      for (Optional<StreamItem> i = content.next(); i.isPresent(); i = content.next()) {
        items.add(
            i.get() instanceof RevisionRecord row && !row.tombstone()
                ? RevisionRecord.put(
                    row.revision(), row.keyValue().toBuilder().setValue(VALUE).build())
                : i.get());
      }
    }
    return items;
  }

  private void storePlain(
      EntryHeader old, Optional<Span> span, List<PartReference> parts, List<StreamItem> items)
      throws IOException {
    CompressedFrames frames = frames(items);
    store(plainHeader(old, span, parts, frames), frames);
  }

  static EntryHeader plainHeader(
      EntryHeader old, Optional<Span> span, List<PartReference> parts, CompressedFrames frames) {
    return new EntryHeader(
        old.kind(),
        old.lineage(),
        old.epoch(),
        old.seq(),
        old.previous(),
        old.state(),
        FrameStatistics.of(frames),
        parts,
        old.leases(),
        old.first(),
        old.base(),
        old.claim(),
        old.successor(),
        span,
        Optional.empty());
  }

  private String store(EntryHeader header, CompressedFrames frames) throws IOException {
    String name =
        header
            .span()
            .map(
                span ->
                    log().names().span(new SpanName(span.firstSeq(), header.seq(), span.level())))
            .orElseGet(() -> log().names().entry(header.seq()));
    store.overwrite(name, SealedObject.entry(ContentCipher.NONE, header, frames).bytes());
    return name;
  }

  private static CompressedFrames frames(List<StreamItem> items) {
    try (FrameWriter writer = new FrameWriter(CompressedFrames.TARGET_BYTES, 1)) {
      items.forEach(writer::add);
      return writer.take();
    }
  }
}
