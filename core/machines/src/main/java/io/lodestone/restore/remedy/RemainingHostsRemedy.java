package io.lodestone.restore.remedy;

import io.lodestone.api.Remedy;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Advises to recover only these machines, which then become the whole cluster. */
@NullMarked
public record RemainingHostsRemedy(List<String> hosts) implements Remedy {
  public RemainingHostsRemedy {
    hosts = List.copyOf(hosts);
  }
}
