package io.lodestone.repository.verdict;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import io.lodestone.repository.source.RepositorySource;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/**
 * Checks that the keys at hand can read a lineage's newest point. An audit does not show that,
 * since it needs no keys. Stateless.
 */
@NullMarked
public final class KeysetCheck {
  /** Enough to pass the entries without contents, such as those of a new writer. */
  private static final int LAST_ENTRIES = 8;

  private KeysetCheck() {}

  /**
   * Fails as a restore would if a key is missing. Decrypts the entry of the newest base and the
   * last encrypted entry, whose keys differ after a rotation. Leaves damage to the audit.
   */
  public static void require(RepositorySource source) throws IOException {
    try {
      RecoveryPointIndex index = source.recoveryPoints();
      if (index.newest().isPresent()) {
        decryptEnds(index.log(), index.newest().get());
      }
    } catch (LodestoneException e) {
      Damage unused = Damage.orRethrow(e);
    }
  }

  private static void decryptEnds(EntryLog log, RecoverableRange range) throws IOException {
    boolean unused = log.read(range.base().seq()).authenticate();
    long first = Math.max(range.base().seq(), range.lastSeq() - LAST_ENTRIES);
    for (long seq = range.lastSeq(); seq > first; seq--) {
      if (log.header(seq).encryption().isPresent() && log.read(seq).authenticate()) {
        return;
      }
    }
  }
}
