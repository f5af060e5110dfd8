package io.lodestone.cli.backup;

import io.lodestone.backup.Backup;
import io.lodestone.cli.process.Ending;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * Implements {@code backup snapshot}, which stores one base (a full snapshot) of a cluster and
 * ends.
 */
@Command(
    name = "snapshot",
    mixinStandardHelpOptions = true,
    description =
        "Takes one full backup (a base) and exits. If an agent is running, asks it to"
            + " take the base.",
    footerHeading = "%nExample:%n",
    footer =
        "  lodestone backup snapshot --endpoints 10.0.0.1:2379 --repository file:/backups/prod")
public final class BackupSnapshotCommand implements Callable<Ending> {
  @Mixin private final BackupOptions plan = new BackupOptions();

  @Override
  public Ending call() throws IOException, InterruptedException {
    return plan.run(Backup::snapshotOrAskAgent);
  }
}
