package io.lodestone.cli.ctl;

import io.lodestone.cli.option.KeysetOption;
import io.lodestone.cli.option.PointInTime;
import io.lodestone.cli.option.SnapshotArchiveOptions;
import io.lodestone.ctl.view.BackupOpener;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.contents.BackupContents;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.resolve.LineageResolver;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.archive.RepositoryOrSnapshot;
import io.lodestone.settings.Times;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;

/** Opens repositories and reads moments for {@code ctl}, by the options of {@code backup get}. */
public final class CtlBackups implements BackupOpener {
  @Override
  public History open(Location location) throws IOException {
    ContentCipher cipher = new KeysetOption(location.keyset()).cipher();
    Repository repository =
        RepositoryOrSnapshot.at(location.repository())
            .withKeyset(cipher)
            .withArchives(new SnapshotArchiveOptions()::applyTo)
            .openToRead()
            .forCluster(location.repository().cluster());
    return new Opened(
        repository, new LineageResolver(repository, Clock.systemUTC()).naming(location.lineage()));
  }

  private record Opened(Repository repository, LineageResolver resolver) implements History {

    @Override
    public BackupContents contents(Lineage lineage) {
      return new BackupContents(
          repository.withReadCache(), lineage, Path.of(System.getProperty("java.io.tmpdir")));
    }

    @Override
    public BackupOpener.Point point(String moment) throws IOException {
      RepositorySource found =
          resolver.toRead(PointInTime.parse(moment, Times.here()::parse).target());
      return new BackupOpener.Point(found.lineage(), found.until().orElseThrow());
    }

    @Override
    public void close() throws IOException {
      repository.close();
    }
  }
}
