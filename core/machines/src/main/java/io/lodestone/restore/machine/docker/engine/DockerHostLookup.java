package io.lodestone.restore.machine.docker.engine;

import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.HostLookup;
import io.lodestone.restore.machine.Machine;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;

/** Resolves {@code CONTAINER.docker.alt} by asking this machine's Docker engine. Stateless. */
public final class DockerHostLookup implements HostLookup {
  public static final String SUFFIX = ".docker" + DOMAIN;

  @Override
  public List<InetAddress> find(String host) throws UnknownHostException {
    if (!host.endsWith(SUFFIX)) {
      return List.of();
    }
    try {
      List<InetAddress> addresses = addressesOf(host.substring(0, host.length() - SUFFIX.length()));
      if (!addresses.isEmpty()) {
        return addresses;
      }
    } catch (IOException | LodestoneException e) {
      throw new UnknownHostException(host + ": " + FailureText.of(e));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    throw new UnknownHostException(host + ": that container is not running on this machine");
  }

  private static List<InetAddress> addressesOf(String name)
      throws IOException, InterruptedException {
    DockerEngine engine = new DockerEngine(Machine.local());
    Optional<InspectedContainer> container = engine.inspect(name);
    Optional<String> owner = container.flatMap(InspectedContainer::networkOwner);
    return (owner.isPresent() ? engine.inspect(owner.get()) : container)
        .map(InspectedContainer::addresses)
        .orElse(List.of());
  }
}
