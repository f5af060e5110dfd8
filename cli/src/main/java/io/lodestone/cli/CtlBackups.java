package io.lodestone.cli;

import io.lodestone.ctl.view.BackupOpener;
import io.lodestone.repository.BackupContents;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.Repository;
import io.lodestone.settings.Times;
import java.io.IOException;
import java.nio.file.Path;

/** Opens repositories and reads moments for {@code ctl}, by the options of {@code backup get}. */
final class CtlBackups implements BackupOpener {
  @Override
  public History open(Location location) throws IOException {
    Repository repository =
        new RepositoryOption(location.repository(), new KeysetOption(location.keyset())).open();
    try {
      Lineage lineage = new LineageOption(location.lineage()).choose(repository);
      Repository cached = repository.withReadCache();
      return new Opened(
          repository,
          lineage,
          cached.contents(lineage, Path.of(System.getProperty("java.io.tmpdir"))));
    } catch (IOException | RuntimeException e) {
      repository.close();
      throw e;
    }
  }

  private record Opened(Repository repository, Lineage lineage, BackupContents contents)
      implements History {
    @Override
    public long revision(String moment) throws IOException {
      return PointInTime.parse(moment, Times.here()::parse).revision(repository, lineage);
    }

    @Override
    public void close() throws IOException {
      repository.close();
    }
  }
}
