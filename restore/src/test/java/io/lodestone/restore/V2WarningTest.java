package io.lodestone.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.api.Consent;
import io.lodestone.repository.notes.V2Note;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.archive.SnapshotImport;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
final class V2WarningTest implements RestoreListener {
  private static final String SNAPSHOT = "src/test/resources/io/lodestone/restore/archive/kops.gz";

  private final List<String> warnings = new ArrayList<>();

  @Override
  public void warning(String text) {
    warnings.add(text);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void warnsIfBackupNotesV2Keys(boolean noted, @TempDir Path folder) throws Exception {
    String address = folder.resolve("backup").toString();
    try (Repository repository = Repository.openOrCreate(ObjectStores.open(address))) {
      SnapshotImport.of(List.of(SNAPSHOT)).into(repository);
      new V2Note(noted)
          .record(new RepositorySource(repository, repository.lineages().get(0)).notes());
    }

    Restore.from(RestoreSource.repository(address))
        .reportingTo(this)
        .into(RestoreTarget.snapshotFile(folder.resolve("restored.db")))
        .run();

    assertThat(warnings.contains(V2Note.NOT_RESTORED)).isEqualTo(noted);
    assertThat(
            Restore.from(RestoreSource.repository(address))
                .into(RestoreTarget.snapshotFile(folder.resolve("again.db")))
                .operation()
                .run(Consent.NONE)
                .isComplete())
        .isEqualTo(!noted);
  }
}
