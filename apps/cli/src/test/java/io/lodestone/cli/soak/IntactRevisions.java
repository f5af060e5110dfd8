package io.lodestone.cli.soak;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.TruncatedDataException;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.PartReference;
import io.lodestone.repository.objects.MissingObjectException;
import io.lodestone.repository.objects.ObjectStore;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Works out, without the code that restores, which revisions of a lineage the intact objects
 * suffice for: those of an intact base, and those of the unbroken log after it.
 */
final class IntactRevisions {

  private IntactRevisions() {}

  static RangeSet<Long> of(ObjectStore store, Lineage lineage) throws IOException {
    EntryLog log = new EntryLog(store, ContentCipher.NONE, lineage);
    RangeSet<Long> revisions = TreeRangeSet.create();
    OptionalLong first = OptionalLong.empty();
    long last = log.lastKnownSeq().orElse(0);
    for (long seq = log.firstSeq().orElse(last + 1); seq <= last; seq++) {
      Optional<EntryHeader> entry = intact(log, seq);
      if (entry.isEmpty() || entry.get().kind() == EntryHeader.Kind.EXPIRED) {
        first = OptionalLong.empty();
      } else if (entry.get().kind() == EntryHeader.Kind.BASE) {
        first = OptionalLong.of(Math.max(1, entry.get().state().compactScheduled()));
      }
      if (first.isPresent()) {
        revisions.add(Range.closed(first.getAsLong(), entry.get().state().revision()));
      }
      seq = entry.map(EntryHeader::seq).orElse(seq);
    }
    return revisions;
  }

  private static Optional<EntryHeader> intact(EntryLog log, long seq) throws IOException {
    try {
      EntryHeader header = log.read(seq).header();
      for (PartReference part : header.parts()) {
        assertThat(log.read(part).sizeBytes()).isEqualTo(part.bytes());
      }
      return Optional.of(header);
    } catch (CorruptDataException | TruncatedDataException | MissingObjectException e) {
      return Optional.empty();
    }
  }
}
