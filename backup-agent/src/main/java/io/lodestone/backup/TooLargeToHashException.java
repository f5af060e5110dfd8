package io.lodestone.backup;

import io.lodestone.api.LodestoneException;
import io.lodestone.client.Endpoint;

/**
 * Thrown if a member's database is too large to ask the member for its HashKV. {@link
 * SourceHashPolicy} sets the limit.
 */
public final class TooLargeToHashException extends LodestoneException {
  private static final long serialVersionUID = 1L;

  TooLargeToHashException(Endpoint member, long bytes, long maxBytes) {
    super(
        member
            + " has "
            + (bytes >> 20)
            + " MiB in use, above the limit of "
            + (maxBytes >> 20)
            + " MiB for hashing, which blocks its writes",
        "raise hash-max-size if a pause that long is acceptable");
  }
}
