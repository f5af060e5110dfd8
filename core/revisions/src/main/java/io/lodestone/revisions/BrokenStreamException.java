package io.lodestone.revisions;

import io.lodestone.api.LodestoneException;

/**
 * Thrown if a source breaks the rules for revision streams: by a gap, a repetition, a split
 * revision, or an item at the wrong position.
 */
public final class BrokenStreamException extends LodestoneException {
  private static final long serialVersionUID = 1L;

  public BrokenStreamException(String message) {
    super(
        message,
        "this cannot happen with an intact source: verify the source, then take a new base");
  }
}
