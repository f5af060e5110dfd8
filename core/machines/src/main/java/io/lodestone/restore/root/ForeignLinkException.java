package io.lodestone.restore.root;

import io.lodestone.api.LodestoneException;
import java.nio.file.Path;

/** Root has met a symbolic link that another user owns, and has not followed it. */
public final class ForeignLinkException extends LodestoneException {
  private static final long serialVersionUID = 1L;

  private final int owner;

  ForeignLinkException(Path link, int owner) {
    super(
        link + " is a link that belongs to user " + owner + ", so root does not follow it",
        "see where it leads; if you made it, run 'chown -h root " + link + "', or else remove it");
    this.owner = owner;
  }

  int owner() {
    return owner;
  }
}
