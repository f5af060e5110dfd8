package io.lodestone.restore.machine;

import java.util.List;

/**
 * Another container of this program's pod, which only the container runtime controls. Immutable.
 */
public record ContainerService() implements Service {
  @Override
  public String describe() {
    return "the etcd container";
  }

  @Override
  public boolean wanted() {
    return true;
  }

  @Override
  public void stop(Machine machine) {
    throw new UnsupportedOperationException("only its runtime stops a container");
  }

  @Override
  public void start(Machine machine) {
    throw new UnsupportedOperationException("only its runtime starts a container");
  }

  @Override
  public String recentLog(Machine machine) {
    return "see the log of the etcd container";
  }

  @Override
  public List<String> command(Machine machine) {
    return List.of();
  }
}
