package io.lodestone.repository;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.format.WriterIdentity;
import java.time.Duration;

/**
 * Thrown if a process wants to write the backup of a lineage while another process is writing it.
 * The other process counts as alive, because its last heartbeat is recent. Nothing was changed.
 */
public final class RepositoryHeldException extends LodestoneException {
  private static final long serialVersionUID = 1L;

  private final transient WriterIdentity holder;

  public RepositoryHeldException(
      Lineage lineage, WriterIdentity holder, Duration age, Duration silence) {
    super(
        "lineage "
            + lineage
            + " is held by "
            + holder
            + ", last seen "
            + age.toSeconds()
            + " s ago",
        "stop that agent, or wait "
            + silence.toSeconds()
            + " s after its last heartbeat; force the takeover only if you are sure that it is dead");
    this.holder = holder;
  }

  public WriterIdentity holder() {
    return holder;
  }
}
