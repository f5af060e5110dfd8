package io.lodestone.repository.copy;

import io.lodestone.repository.chain.ChainLink;
import io.lodestone.repository.chain.EntryContentStream;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.LineageObjectNames;
import io.lodestone.repository.chain.SpanName;
import io.lodestone.repository.copy.LogCopy.Piece;
import io.lodestone.repository.format.CompressedFrames;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.EntryHeader.First;
import io.lodestone.repository.format.EntryHeader.Kind;
import io.lodestone.repository.format.FrameStatistics;
import io.lodestone.repository.format.LeaseCheckpointRef;
import io.lodestone.repository.format.LogState;
import io.lodestone.repository.format.OpenedObject;
import io.lodestone.repository.format.SealedObject;
import io.lodestone.repository.format.Sha256;
import io.lodestone.repository.format.Span;
import io.lodestone.repository.point.LogStream;
import io.lodestone.repository.write.EntryBuilder;
import io.lodestone.repository.write.EntryBuilder.Content;
import io.lodestone.repository.write.PartUploader;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.End;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Optional;

/**
 * Copies the end of a span into a copy of the backup log that has the beginning already. A span is
 * an object that replaces several entries. Example: the copy has the entries 1 to 5, and the
 * original log has merged the entries 3 to 9 into a span. Then the copy gets a new span for the
 * entries 6 to 9.
 *
 * <p>A span of merged entries must contain changes. If the entries 6 to 9 have none, the new span
 * begins earlier, and also replaces the copy's last segment (an entry with changes).
 *
 * <p>For this, the content of the span has to be decoded. So if the repository is encrypted, this
 * class needs the encryption keys. Confined to the copying thread.
 */
final class SpanEndCopier {
  private final EntryLog from;
  private final EntryLog to;
  private final WriterSettings settings;
  private final PartUploader uploader;
  private final SecureRandom random = new SecureRandom();

  SpanEndCopier(EntryLog from, EntryLog to, WriterSettings settings, PartUploader uploader) {
    this.from = from;
    this.to = to;
    this.settings = settings;
    this.uploader = uploader;
  }

  /** Records that the entries after the end of the copy have expired. The copy never had them. */
  Piece expired(EntryHeader gone, ChainLink end, LogState state) {
    Instant silentFrom = gone.span().flatMap(Span::silentFrom).orElseThrow();
    Instant known = state.at().isAfter(silentFrom) ? state.at() : silentFrom;
    EntryHeader header =
        header(
            gone,
            Kind.EXPIRED,
            new Beginning(end.seq() + 1, end.hash(), Optional.empty(), LeaseCheckpointRef.NONE),
            Content.NONE,
            Optional.of(known));
    return encoded(header, CompressedFrames.NONE);
  }

  /** The first entry of a new span, and the header fields that depend on it. */
  private record Beginning(
      long firstSeq, Sha256 previous, Optional<First> first, LeaseCheckpointRef checkpoint) {}

  /**
   * Makes a span with the items of {@code span} after the end of the copy. When this returns, its
   * parts are durable, and everything was read back and compared.
   */
  Piece merged(OpenedObject<EntryHeader> span, ChainLink end, LogState state)
      throws IOException, InterruptedException {
    // The new span vouches for the end of the copy, and for its own header.
    from.requireExtensible(span);
    OpenedObject<EntryHeader> last = to.read(end.seq());
    to.requireExtensible(last);
    if (last.header().seq() == end.seq() && !ChainLink.of(last).equals(end)) {
      throw last.badHeader("it was replaced during the copy");
    }
    Optional<Complete> first = firstAfter(span, state);
    Beginning beginning =
        first.isPresent() ? afterSpan(span.header(), end, first.get()) : lastSegment(end.seq());
    String set = LineageObjectNames.set(span.header().seq(), random.nextLong());
    try (EntryBuilder builder = new EntryBuilder(to.names(), set, settings, to.cipher(), uploader);
        Items items = items(span, state, beginning, end)) {
      for (Optional<StreamItem> i = items.next(); i.isPresent(); i = items.next()) {
        builder.add(i.get());
      }
      Content content = builder.finish();
      Piece made =
          encoded(
              header(span.header(), Kind.SEGMENT, beginning, content, Optional.empty()),
              content.inline());
      compare(made, span, state, beginning, end);
      return made;
    }
  }

  private static Beginning afterSpan(EntryHeader span, ChainLink end, Complete first) {
    LeaseCheckpointRef trail = span.leases();
    boolean inside = trail.checkpointSeq() > end.seq();
    return new Beginning(
        end.seq() + 1,
        end.hash(),
        Optional.of(new First(first.revision(), first.at())),
        inside ? trail : LeaseCheckpointRef.NONE);
  }

  /** The newest segment of the copy: merged entries begin with a segment, so there is one. */
  private Beginning lastSegment(long seq) throws IOException {
    OpenedObject<EntryHeader> entry = to.read(seq);
    while (entry.header().kind() != Kind.SEGMENT) {
      entry = to.read(entry.header().firstSeq() - 1);
    }
    to.requireExtensible(entry);
    EntryHeader header = entry.header();
    return new Beginning(header.firstSeq(), header.previous(), header.first(), header.leases());
  }

  /** Items one after the other, from any source. */
  private interface Items extends AutoCloseable {
    Optional<StreamItem> next() throws IOException, InterruptedException;

    @Override
    void close() throws IOException;
  }

  private Items items(
      OpenedObject<EntryHeader> span, LogState state, Beginning beginning, ChainLink end)
      throws IOException {
    return beginning.firstSeq > end.seq()
        ? afterSpan(span, state)
        : ofTheCopy(beginning.firstSeq, end.seq());
  }

  private Items afterSpan(OpenedObject<EntryHeader> span, LogState state) throws IOException {
    EntryContentStream content = new EntryContentStream(from, span);
    skip(content, span, state);
    return new Items() {
      @Override
      public Optional<StreamItem> next() throws IOException {
        return content.next();
      }

      @Override
      public void close() {
        content.close();
      }
    };
  }

  private Items ofTheCopy(long first, long last) {
    LogStream stream = new LogStream(to, first, last, Optional.empty(), false);
    return new Items() {
      @Override
      public Optional<StreamItem> next() throws IOException, InterruptedException {
        StreamItem item = stream.next();
        return item instanceof End ? Optional.empty() : Optional.of(item);
      }

      @Override
      public void close() {
        stream.close();
      }
    };
  }

  private Optional<Complete> firstAfter(OpenedObject<EntryHeader> span, LogState state)
      throws IOException {
    try (EntryContentStream content = new EntryContentStream(from, span)) {
      skip(content, span, state);
      for (Optional<StreamItem> i = content.next(); i.isPresent(); i = content.next()) {
        if (i.get() instanceof Complete mark) {
          return Optional.of(mark);
        }
      }
      return Optional.empty();
    }
  }

  private void skip(EntryContentStream content, OpenedObject<EntryHeader> span, LogState state)
      throws IOException {
    Complete reached = new Complete(state.revision(), state.at());
    Optional<StreamItem> item = content.next();
    while (item.isPresent() && !item.get().equals(reached)) {
      item = content.next();
    }
    if (item.isEmpty()) {
      throw span.badHeader(
          "it must go past " + reached + ", where the copy at " + to.store().location() + " ends");
    }
  }

  private EntryHeader header(
      EntryHeader complete,
      Kind kind,
      Beginning beginning,
      Content content,
      Optional<Instant> silentFrom) {
    Span span = complete.span().orElseThrow();
    return new EntryHeader(
        kind,
        complete.lineage(),
        complete.epoch(),
        complete.seq(),
        beginning.previous,
        complete.state(),
        FrameStatistics.of(content.inline()),
        content.parts(),
        complete.leases().withTableOf(beginning.checkpoint),
        beginning.first,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.of(
            new Span(
                beginning.firstSeq,
                span.level(),
                span.lastHash(),
                Long.toHexString(random.nextLong()),
                silentFrom)),
        Optional.empty());
  }

  private Piece encoded(EntryHeader header, CompressedFrames frames) {
    return new Piece(header, SealedObject.entry(to.cipher(), header, frames).bytes());
  }

  private void compare(
      Piece made,
      OpenedObject<EntryHeader> span,
      LogState state,
      Beginning beginning,
      ChainLink end)
      throws IOException, InterruptedException {
    EntryHeader header = made.header();
    SpanName name = new SpanName(header.firstSeq(), header.seq(), span(header).level());
    OpenedObject<EntryHeader> opened =
        OpenedObject.entry(to.names().span(name), made.bytes().newInput(), to.cipher());
    try (Items items = items(span, state, beginning, end);
        EntryContentStream copies = new EntryContentStream(to, opened)) {
      for (Optional<StreamItem> i = items.next(); i.isPresent(); i = items.next()) {
        if (!copies.next().equals(i)) {
          throw opened.badHeader("copying did not preserve " + i.get());
        }
      }
      if (copies.next().isPresent()) {
        throw opened.badHeader("copying has added something");
      }
    }
  }

  private static Span span(EntryHeader header) {
    return header.span().orElseThrow();
  }
}
