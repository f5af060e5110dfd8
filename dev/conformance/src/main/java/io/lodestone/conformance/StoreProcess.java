package io.lodestone.conformance;

import io.lodestone.api.DnsCacheSettings;
import io.lodestone.server.StoreServer;
import io.lodestone.server.config.StoreConfig;
import java.io.IOException;
import java.util.List;

/**
 * The main program of a process that runs our store, configured by etcd's flags. The process ends
 * on SIGTERM, or when the store ends by itself.
 */
public final class StoreProcess {
  private StoreProcess() {}

  public static void main(String[] flags) throws IOException {
    DnsCacheSettings.keepShortly();
    StoreServer server = StoreServer.start(StoreConfig.read(List.of(flags), System.getenv()));
    Runtime.getRuntime().addShutdownHook(new Thread(server::close, "stop"));
    server.ended().join();
    System.exit(0);
  }
}
