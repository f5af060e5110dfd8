package io.lodestone.migrate.clients;

import com.google.common.hash.Hashing;
import io.lodestone.client.ClientOptions;
import io.lodestone.migrate.ClientSwitch;
import io.lodestone.migrate.MigrationOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * Moves the clients: first the proxies, then all others. Immutable.
 *
 * @param own takes the place of the cutover and rollback commands
 */
public record ClientSwitches(MigrationOptions options, HookRunner hooks, Optional<ClientSwitch> own)
    implements ClientSwitch {
  @Override
  public void toDestination() throws IOException, InterruptedException {
    switchProxiesTo(options.destination());
    if (own.isPresent()) {
      own.get().toDestination();
    } else {
      hooks.run("cutover", options.settings().hooks().cutover());
    }
  }

  @Override
  public void toSource() throws IOException, InterruptedException {
    switchProxiesTo(options.source());
    if (own.isPresent()) {
      own.get().toSource();
    } else {
      hooks.run("rollback", options.settings().hooks().rollback());
    }
  }

  @Override
  public void requireAtDestination() throws IOException, InterruptedException {
    if (own.isPresent()) {
      own.get().requireAtDestination();
    }
  }

  @Override
  public Duration restartTime() {
    return own.map(ClientSwitch::restartTime).orElse(Duration.ZERO);
  }

  /** Whether {@link #toDestination} runs a shell command, which may restart clients. */
  public boolean hasCutoverCommand() {
    return own.isEmpty() && options.settings().hooks().cutover().isPresent();
  }

  /** Stops the source or disconnects its clients, if the options say how. */
  public void retireSource() throws IOException, InterruptedException {
    hooks.run("retire", options.settings().retireCommand());
    if (options.retirement().isPresent()) {
      options.retirement().get().retire();
    }
  }

  /** Identifies what {@link #toSource} does, so that two processes do not both do it. */
  public String fingerprint() {
    String action =
        own.map(one -> one.getClass().getName())
            .or(options.settings().hooks()::rollback)
            .orElse("");
    return Hashing.crc32c().hashUnencodedChars(action + options.proxies()).toString();
  }

  /** Lets the proxies, if there are any, hold all writes. */
  public void holdWrites() {
    proxies().ifPresent(ProxyControl::holdWrites);
  }

  public void releaseWrites() {
    proxies().ifPresent(ProxyControl::releaseWrites);
  }

  private void switchProxiesTo(ClientOptions cluster) {
    if (options.proxies().isPresent()) {
      new ProxyControl(options.proxies().get()).switchTo(cluster.endpoints());
    }
  }

  private Optional<ProxyControl> proxies() {
    return options.proxies().map(ProxyControl::new);
  }
}
