package io.lodestone.migrate.fence;

import io.lodestone.migrate.PreflightCheck;
import io.lodestone.migrate.clients.ProxyControl;
import java.io.IOException;

/** Holds the writes at the proxies before {@code fence} goes up. Lowering it releases nothing. */
record ProxyFence(ProxyControl proxies, Fence fence) implements Fence {
  @Override
  public void prepare() {
    PreflightCheck.requireNoProblem(proxies.checks());
    fence.prepare();
  }

  @Override
  public long raise() throws IOException, InterruptedException {
    proxies.holdWrites();
    return fence.raise();
  }

  @Override
  public void lower() throws IOException, InterruptedException {
    fence.lower();
  }

  @Override
  public boolean stopsReplay() {
    return fence.stopsReplay();
  }
}
