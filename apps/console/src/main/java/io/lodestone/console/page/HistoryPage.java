package io.lodestone.console.page;

import io.lodestone.console.keys.KeyVersions;
import io.lodestone.console.request.Parameters;
import java.io.IOException;

/** Loads the page with a key's versions, which are its whole content. */
public final class HistoryPage {
  private HistoryPage() {}

  public static KeyVersions load(ConsoleRequest request) throws IOException {
    Parameters parameters = request.parameters();
    long before =
        parameters.number("before").filter(revision -> revision > 0).orElse(Long.MAX_VALUE);
    return KeyVersions.read(
        request.services().keys(), request.cluster(), parameters, parameters.key("key"), before);
  }
}
