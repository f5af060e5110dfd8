package io.lodestone.repository.chain;

import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.ObjectBuffer;
import io.lodestone.repository.format.OpenedObject;
import io.lodestone.repository.format.PartHeader;
import io.lodestone.repository.format.PartReference;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A backup log in which spans that exist only in memory take the place of damaged entries. Readers
 * pass such a patch as they pass any other span. Only for readers. Thread-safe.
 */
public final class PatchedLog extends EntryLog {

  private final EntryLog log;
  private final NavigableMap<Long, OpenedObject<EntryHeader>> byLastSeq = new TreeMap<>();

  public PatchedLog(EntryLog log, List<OpenedObject<EntryHeader>> patches) {
    super(log.store(), log.cipher(), log.lineage());
    this.log = log;
    patches.forEach(patch -> byLastSeq.put(patch.header().seq(), patch));
  }

  private Optional<OpenedObject<EntryHeader>> patchOver(long seq) {
    return Optional.ofNullable(byLastSeq.ceilingEntry(seq))
        .map(Map.Entry::getValue)
        .filter(patch -> patch.header().firstSeq() <= seq);
  }

  @Override
  public OpenedObject<EntryHeader> read(long seq) throws IOException {
    Optional<OpenedObject<EntryHeader>> patch = patchOver(seq);
    return patch.isPresent() ? patch.get() : log.read(seq);
  }

  @Override
  public EntryHeader header(long seq) throws IOException {
    Optional<OpenedObject<EntryHeader>> patch = patchOver(seq);
    return patch.isPresent() ? patch.get().header() : log.header(seq);
  }

  @Override
  OpenedObject<PartHeader> read(PartReference part, ObjectBuffer buffer) throws IOException {
    return log.read(part, buffer);
  }
}
