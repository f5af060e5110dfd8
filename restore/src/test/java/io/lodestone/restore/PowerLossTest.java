package io.lodestone.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.lodestone.etcdfile.db.SnapshotFileSink;
import io.lodestone.etcdfile.db.SnapshotFileSource;
import io.lodestone.etcdfile.member.ClusterSpec;
import io.lodestone.etcdfile.member.MemberDirectorySink;
import io.lodestone.etcdfile.member.MemberDirectorySource;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.mvcc.stream.EngineSink;
import io.lodestone.mvcc.stream.StoreSource;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.objects.FileObjectStore;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.write.TakeoverTimeout;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.repository.write.Writers;
import io.lodestone.revisions.RandomHistory;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionSink;
import io.lodestone.revisions.RevisionSource;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StoreImportOptions;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamItem.SideState;
import io.lodestone.testkit.CrashDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a sink has committed is complete after a loss of power at that very moment. */
final class PowerLossTest {
  /** That of a {@link RandomHistory}. */
  private static final long CLUSTER = 0x1234;

  private static final int DISK_MIB = 512;

  @TempDir Path folder;

  /** Whatever keeps a stream in files below a directory. */
  private enum Kind {
    SNAPSHOT_FILE {
      @Override
      RevisionSink sink(Path directory) throws IOException {
        return new SnapshotFileSink(directory.resolve("snapshot.db"), StoreImportOptions.EXACT);
      }

      @Override
      RevisionSource source(Path directory) {
        return SnapshotFileSource.verified(directory.resolve("snapshot.db"));
      }
    },
    MEMBER_DIRECTORIES {
      @Override
      RevisionSink sink(Path directory) throws IOException {
        MemberSpec first = new MemberSpec("m1", List.of("http://127.0.0.1:1"));
        MemberSpec second = new MemberSpec("m2", List.of("http://127.0.0.1:2"));
        return new MemberDirectorySink(
            ClusterSpec.of(List.of(first, second)),
            Map.of("m1", directory.resolve("m1"), "m2", directory.resolve("m2")),
            StoreImportOptions.EXACT);
      }

      @Override
      RevisionSource source(Path directory) {
        return new MemberDirectorySource(directory.resolve("m2"));
      }
    },
    /** The root of the disk itself, which has lost+found in it. */
    MEMBER_DIRECTORY_ON_A_VOLUME {
      @Override
      RevisionSink sink(Path directory) throws IOException {
        MemberSpec member = new MemberSpec("m1", List.of("http://127.0.0.1:1"));
        return new MemberDirectorySink(
            ClusterSpec.of(List.of(member)), Map.of("m1", directory), StoreImportOptions.EXACT);
      }

      @Override
      RevisionSource source(Path directory) {
        return new MemberDirectorySource(directory);
      }
    },
    STORE {
      @Override
      RevisionSink sink(Path directory) throws IOException {
        return new EngineSink(directory.resolve("store"), StoreImportOptions.EXACT);
      }

      @Override
      RevisionSource source(Path directory) {
        return new StoreSource(directory.resolve("store"));
      }
    },
    REPOSITORY {
      @Override
      RevisionSink sink(Path directory) throws IOException {
        WriterIdentity holder = new WriterIdentity("agent", "host", 1);
        return Writers.open(
            Repository.openOrCreate(new FileObjectStore(directory.resolve("repository"))),
            CLUSTER,
            holder,
            TakeoverTimeout.WHEN_SILENT,
            WriterSettings.DEFAULT);
      }

      @Override
      RevisionSource source(Path directory) throws IOException {
        Repository repository =
            Repository.open(new FileObjectStore(directory.resolve("repository")));
        return new RepositorySource(repository, repository.newest(CLUSTER).orElseThrow());
      }
    };

    abstract RevisionSink sink(Path directory) throws IOException;

    abstract RevisionSource source(Path directory) throws IOException;
  }

  @ParameterizedTest
  @EnumSource
  void whatWasCommittedIsThereAfterwards(Kind kind) throws Exception {
    assumeThat(CrashDisk.isPossible()).as("root, and loop devices").isTrue();
    List<StreamItem> history = new RandomHistory(1).stream(400, 1200);
    Path safe = Files.createDirectory(folder.resolve("safe"));
    write(kind.sink(safe), history, () -> {});
    try (CrashDisk disk = CrashDisk.make(folder.resolve("disk"), DISK_MIB)) {
      write(
          kind.sink(disk.root()),
          history,
          () -> {
            disk.crashTearing(new Random(1));
            disk.recover();
          });

      assertThat(content(kind.source(disk.root())))
          .hasSizeGreaterThan(400)
          .isEqualTo(content(kind.source(safe)));
    }
  }

  /** What happens between a commit and the end of the process. */
  private interface Meanwhile {
    void happen() throws IOException;
  }

  private static void write(RevisionSink sink, List<StreamItem> history, Meanwhile committed)
      throws IOException, InterruptedException {
    try (sink) {
      for (StreamItem item : history) {
        sink.accept(item);
      }
      long unused = sink.commit();
      committed.happen();
    }
  }

  /** Rows, leases and users, without what names the moment or the place of writing. */
  private static List<StreamItem> content(RevisionSource source)
      throws IOException, InterruptedException {
    List<StreamItem> content = new ArrayList<>();
    try (RevisionStream stream = source.openAtBase(Reason.INITIAL)) {
      for (StreamItem item = stream.next(); !(item instanceof End); item = stream.next()) {
        if (item instanceof RevisionRecord || item instanceof SideState) {
          content.add(item);
        }
      }
    }
    return content;
  }
}
