package io.lodestone.cli.backup;

import picocli.CommandLine.Command;

/** Groups the {@code backup} commands. Each of them is a class of its own. */
@Command(
    name = "backup",
    mixinStandardHelpOptions = true,
    description =
        "Backs up running clusters to a repository, and reads and maintains repositories.",
    synopsisSubcommandLabel = "COMMAND",
    footerHeading = "%nExamples:%n",
    footer = {
      "  lodestone backup run --endpoints 10.0.0.1:2379 --repository file:/backups/prod",
      "  lodestone backup agent --config /etc/lodestone/agent.yaml",
      "  lodestone backup verify --repository file:/backups/prod"
    })
public final class BackupCommand {}
