package io.lodestone.repository.chain;

import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.OpenedObject;
import io.lodestone.repository.format.Sha256;
import io.lodestone.repository.format.Span;

/**
 * The number and hash of an entry of a backup log. The next entry refers to them, so that the
 * entries form a chain. A span replaces several entries; its link has the number and hash of the
 * last of them. Immutable.
 */
public record ChainLink(long seq, Sha256 hash) {
  /** The link before the first entry. */
  public static final ChainLink START = new ChainLink(0, Sha256.NONE);

  public static ChainLink of(OpenedObject<EntryHeader> entry) {
    Sha256 hash = entry.header().span().map(Span::lastHash).orElse(entry.hash());
    return new ChainLink(entry.header().seq(), hash);
  }
}
