package io.lodestone.ctl.command;

import io.lodestone.client.tree.KeyTree;
import io.lodestone.ctl.connection.CtlConnections;
import io.lodestone.ctl.view.BackupOpener;
import io.lodestone.ctl.view.BackupViews;
import java.io.IOException;

/**
 * What the commands of one process share: connections, an open repository, and what is known of the
 * tree of keys.
 */
public record CtlSession(CtlConnections connections, BackupViews backups, KeyTree tree)
    implements AutoCloseable {
  public static CtlSession open(BackupOpener opener) {
    return new CtlSession(new CtlConnections(), new BackupViews(opener), new KeyTree());
  }

  @Override
  public void close() throws IOException {
    try (connections) {
      backups.close();
    }
  }
}
