package io.lodestone.cli.console;

import io.lodestone.cli.output.OutputOption;
import io.lodestone.kubernetes.codec.JsonTrees;
import java.net.URI;
import java.util.function.Consumer;

/** Prints the console's address, and each new link with a one-time token, on standard output. */
public record ConsoleLinkPrinter(OutputOption output) implements Consumer<URI> {
  @Override
  public void accept(URI link) {
    synchronized (output) {
      String words =
          link.getQuery() == null ? "The console is at " : "Open this link, which works once: ";
      output.printItem(JsonTrees.object().put("url", link.toString()), words + link);
      output.flush();
    }
  }
}
