package io.lodestone.cli.backup;

import io.lodestone.cli.option.RepositoryOption;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.repository.Repository;
import java.io.IOException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code lodestone backup upgrade}. */
@NullMarked
@Command(
    name = "upgrade",
    mixinStandardHelpOptions = true,
    description = {
      "Raises a repository's format version, so that its agents send fewer requests.",
      "First update every Lodestone that uses the repository: builds without this command cannot open it afterwards. Then restart the agents.",
      "No backup is rewritten. A repository with ballots stays as it is."
    },
    footerHeading = "%nExample:%n",
    footer = "  lodestone backup upgrade --repository s3://backups/prod")
public final class BackupUpgradeCommand implements Callable<Ending> {
  @Mixin private final RepositoryOption repository = new RepositoryOption();
  @Mixin private final OutputOption output = new OutputOption();

  @Override
  public Ending call() throws IOException {
    try (Repository opened = repository.open()) {
      boolean changed = opened.upgradeFormat();
      output.print(
          new Report()
              .fact("repository", opened.location())
              .fact("changed", changed)
              .fact("upgraded", opened.isUpgraded()));
      return Ending.COMPLETE;
    }
  }
}
