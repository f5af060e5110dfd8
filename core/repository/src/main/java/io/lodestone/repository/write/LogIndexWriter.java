package io.lodestone.repository.write;

import io.lodestone.repository.chain.ChainLink;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.LineageObjectNames;
import io.lodestone.repository.chain.LogIndexNames;
import io.lodestone.repository.format.IndexedBlock.Place;
import io.lodestone.repository.format.SortedIndexWriter;
import io.lodestone.repository.format.SortedIndexWriter.Block;
import io.lodestone.repository.notes.OptionalWrites;
import java.security.SecureRandom;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores one index for each few dozen small entries, so that a search need not read each of them
 * until they are merged. An index that cannot be stored only makes searches slower. Confined to the
 * writer's thread.
 */
@NullMarked
final class LogIndexWriter {
  private static final Logger LOG = LoggerFactory.getLogger(LogIndexWriter.class);

  private final EntryLog log;
  private final long enoughBytes;
  private final SecureRandom random = new SecureRandom();
  private SortedIndexWriter index = new SortedIndexWriter();
  private long firstSeq;

  /**
   * @param enoughBytes the memory for keys at which an index ends early
   */
  public LogIndexWriter(EntryLog log, long enoughBytes) {
    this.log = log;
    this.enoughBytes = enoughBytes;
  }

  /** Takes a SEGMENT without parts, once it is in the log. */
  public void add(ChainLink previous, ChainLink entry, Block content) {
    if (firstSeq == 0 || entry.seq() - firstSeq >= LogIndexNames.MOST_ENTRIES) {
      discard();
      firstSeq = entry.seq();
    }
    index.add(Place.ofEntry(entry.seq(), previous.hash(), entry.hash()), content);
    if (entry.seq() - firstSeq == LogIndexNames.MOST_ENTRIES - 1
        || index.memoryBytes() >= enoughBytes) {
      String name = log.names().logIndex(LineageObjectNames.set(entry.seq(), random.nextLong()));
      OptionalWrites.tryWrite(
          "an index of the log",
          warning -> LOG.atInfo().addKeyValue("reason", warning).log("skipped an index"),
          () -> log.store().create(name, index.seal(log.cipher(), name).bytes()));
      discard();
    }
  }

  /**
   * Forgets the entries so far. An index must not outlive its entries, which a new base may end.
   */
  public void discard() {
    index = new SortedIndexWriter();
    firstSeq = 0;
  }
}
