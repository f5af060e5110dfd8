package io.lodestone.migrate.clients;

import com.google.common.hash.Hashing;
import io.lodestone.migrate.ClientSwitch;
import io.lodestone.migrate.MigrationOptions;
import java.io.IOException;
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
    proxies().ifPresent(proxies -> proxies.switchTo(options.destination().endpoints()));
    if (own.isPresent()) {
      own.get().toDestination();
    } else {
      hooks.run("cutover", options.hooks().cutover());
    }
  }

  @Override
  public void toSource() throws IOException, InterruptedException {
    proxies().ifPresent(proxies -> proxies.switchTo(options.source().endpoints()));
    if (own.isPresent()) {
      own.get().toSource();
    } else {
      hooks.run("rollback", options.hooks().rollback());
    }
  }

  /** Stops the source or disconnects its clients, if the options say how. */
  public void retireSource() throws IOException, InterruptedException {
    hooks.run("retire", options.strategy().retireCommand());
    if (options.strategy().retirement().isPresent()) {
      options.strategy().retirement().get().retire();
    }
  }

  /** Identifies what {@link #toSource} does, so that two processes do not both do it. */
  public String fingerprint() {
    String action =
        own.map(one -> one.getClass().getName()).or(options.hooks()::rollback).orElse("");
    return Hashing.crc32c().hashUnencodedChars(action + options.proxies()).toString();
  }

  /** Lets the proxies, if there are any, hold all writes. */
  public void holdWrites() {
    proxies().ifPresent(ProxyControl::holdWrites);
  }

  public void releaseWrites() {
    proxies().ifPresent(ProxyControl::releaseWrites);
  }

  private Optional<ProxyControl> proxies() {
    return options.proxies().map(ProxyControl::new);
  }
}
