package io.lodestone.repository.write;

import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.IdempotentCreate;
import io.lodestone.repository.chain.SpanName;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.OpenedObject;
import io.lodestone.repository.format.SealedObject;
import io.lodestone.repository.objects.MissingObjectException;
import io.lodestone.repository.objects.StoredObject;
import java.io.IOException;
import java.io.InputStream;
import java.security.SecureRandom;
import java.util.Iterator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends a span (an object that replaces several entries) to a copy of a backup log, in two
 * phases. A span's name does not collide with an entry's, so creating it alone would fence nobody:
 * a copy that wakes up from a pause would hide what an agent has written meanwhile.
 *
 * <p>So the copy first stages the span under another name, and takes the log's next number with a
 * CLAIM that refers to it: the reservation. That conditional create decides who continues the log.
 * Nobody appends after a reservation. Whoever finds one at the log's end publishes its span, which
 * replaces the reservation. Everybody publishes the same bytes, so a late request does no harm.
 */
public final class SpanReservation {
  private static final Logger LOG = LoggerFactory.getLogger(SpanReservation.class);
  private static final String NONCE_PREFIX = "span-";

  private SpanReservation() {}

  /** Stages a span that will replace entry {@code seq}. Returns the nonce for the reservation. */
  public static String stage(EntryLog log, long seq, ByteString span) throws IOException {
    String nonce = NONCE_PREFIX + Long.toHexString(new SecureRandom().nextLong());
    create(log, log.names().stagedSpan(seq, nonce), span);
    return nonce;
  }

  public static boolean isReservation(EntryHeader entry) {
    return entry.claim().filter(claim -> claim.nonce().startsWith(NONCE_PREFIX)).isPresent();
  }

  /**
   * Publishes the span of a reservation. Returns false if the log has gone on meanwhile: another
   * process has published the span, or the reservation got a number that a merge had freed.
   */
  public static boolean publish(EntryLog log, EntryHeader reservation) throws IOException {
    long seq = reservation.seq();
    if (log.isSpanned(seq) || log.hasEntryAfter(seq)) {
      return false;
    }
    String staged = log.names().stagedSpan(seq, reservation.claim().orElseThrow().nonce());
    try (InputStream in = log.store().read(staged, 0, SealedObject.MAX_BYTES + 1L)) {
      OpenedObject<EntryHeader> span = OpenedObject.entry(staged, in, log.cipher());
      EntryHeader header = span.header();
      int level = header.span().orElseThrow(() -> span.badHeader("it is no span")).level();
      SpanName name = new SpanName(header.firstSeq(), header.seq(), level);
      create(log, log.names().span(name), span.stored());
    } catch (MissingObjectException e) {
      if (log.isSpanned(seq)) {
        return false;
      }
      throw e;
    }
    return log.isSpanned(seq);
  }

  /** Deletes the staged spans for numbers up to {@code seq}, which the log has passed. */
  public static void deleteStaged(EntryLog log, long seq) throws IOException {
    String directory = log.names().stagedSpans();
    Iterator<StoredObject> listed = log.store().list(directory, "");
    while (listed.hasNext()) {
      String staged = listed.next().name();
      if (log.names().numberOf(directory, staged).orElse(Long.MAX_VALUE) <= seq) {
        delete(log, staged);
      }
    }
  }

  /** Deletes an object that nobody reads any more. If that fails, a later run deletes it. */
  public static void delete(EntryLog log, String name) throws IOException {
    try {
      log.store().delete(name);
    } catch (LodestoneException e) {
      LOG.atInfo().addKeyValue("object", name).setCause(e).log("a leftover must stay for a while");
    }
  }

  private static void create(EntryLog log, String name, ByteString bytes) throws IOException {
    if (!IdempotentCreate.create(log.store(), name, bytes)) {
      throw new IOException(
          "object " + name + " already exists in the copy with different contents");
    }
  }
}
