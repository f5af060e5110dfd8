package io.lodestone.cli.migrate;

import io.lodestone.cli.process.Program;
import io.lodestone.migrate.Migration;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParentCommand;

/** Implements {@code migrate}, whose subcommands move a running cluster to a new one. */
@Command(
    name = "migrate",
    mixinStandardHelpOptions = true,
    description = {
      "Moves a running etcd cluster to a new one while clients keep writing.",
      "Every revision keeps its number, so watches, leases and Kubernetes"
          + " resourceVersions stay valid. The result is verified with HashKV on",
      "every member."
    },
    synopsisSubcommandLabel = "COMMAND",
    footerHeading = "%nExamples:%n",
    footer = {
      "  lodestone migrate init --endpoints 10.0.0.1:2379 --to-endpoints 10.0.1.1:2379",
      "  lodestone migrate plan --config migration.yaml",
      "  lodestone migrate run --config migration.yaml        # until steady; continues until it is stopped",
      "  lodestone migrate status",
      "  lodestone migrate cutover --config migration.yaml",
      "",
      "  # migration.yaml",
      "  endpoints: [10.0.0.1:2379, 10.0.0.2:2379, 10.0.0.3:2379]",
      "  to-endpoints: [10.0.1.1:2379, 10.0.1.2:2379, 10.0.1.3:2379]",
      "  to-initial-cluster: [m1=http://10.0.1.1:2380, m2=http://10.0.1.2:2380, m3=http://10.0.1.3:2380]",
      "  to-data-dir: /srv/new",
      "  start-command: ./copy-and-start.sh",
      "  cutover-command: ./switch-dns.sh"
    })
public final class MigrateCommand {
  @ParentCommand private Program program;

  /** Sets the action by which the program's shutdown asks a subcommand to stop. */
  void onStop(Runnable action) {
    program.shutdown().onStop(action);
  }

  /** Lets the program's signals act on {@code migration} from now on. */
  MigrationSignals listenForSignals(Migration migration) {
    return MigrationSignals.listen(program.shutdown(), migration);
  }
}
