package io.lodestone.repository.notes;

import io.lodestone.api.BuildInfo;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/** A build of the agent, and the time at which it began to write a lineage. */
@NullMarked
public record AgentBuild(BuildInfo build, Instant since) {
  public AgentBuild {
    Objects.requireNonNull(build);
    Objects.requireNonNull(since);
  }
}
