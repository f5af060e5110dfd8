package io.lodestone.restore.machine;

import com.fasterxml.jackson.annotation.JsonTypeName;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The etcd of a control plane that has no member. It is stopped and started on its own machines, so
 * there is nothing to do for it here. Immutable.
 */
@NullMarked
@JsonTypeName("external")
public record ExternalEtcd(List<String> endpoints) implements Service {
  public ExternalEtcd {
    endpoints = List.copyOf(endpoints);
  }

  @Override
  public String describe() {
    return "etcd at " + String.join(",", endpoints);
  }

  @Override
  public boolean wanted() {
    return false;
  }

  @Override
  public void stop(Machine machine) {}

  @Override
  public void start(Machine machine) {}

  @Override
  public String recentLog(Machine machine) {
    return "see the machines of " + describe();
  }

  @Override
  public List<String> command(Machine machine) {
    return List.of();
  }
}
