package io.lodestone.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lodestone.api.Revision;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.repository.write.TakeoverTimeout;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.repository.write.Writers;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamOrigin;
import io.lodestone.sandbox.S3Server;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a restore from a bucket leaves beside its target, and what the next one does with that. */
final class RestoreLeftoversTest {
  @TempDir static Path shared;
  private static S3Server s3;

  @TempDir Path folder;

  enum Kind {
    FILE,
    MEMBER;

    RestoreTarget in(Path parent) {
      Path path = parent.resolve("data");
      return switch (this) {
        case FILE -> RestoreTarget.snapshotFile(path);
        case MEMBER ->
            RestoreTarget.dataDirectory(path, "m1", InitialCluster.parse("m1=http://127.0.0.1:1"));
      };
    }
  }

  private interface Step {
    void run() throws IOException;
  }

  @BeforeAll
  static void backUp() throws Exception {
    s3 = S3Server.start(shared);
    try (Repository repository = Repository.openOrCreate(ObjectStores.open(address(), login()));
        RepositoryWriter writer =
            Writers.open(
                repository,
                7,
                new WriterIdentity("agent", "host", 1),
                TakeoverTimeout.WHEN_SILENT,
                WriterSettings.DEFAULT)) {
      Instant now = Instant.now();
      KeyValue.Builder row = KeyValue.newBuilder().setKey(ByteString.copyFromUtf8("key"));
      row.setVersion(1).setCreateRevision(2).setModRevision(2);
      writer.accept(new BaseStart(new StreamOrigin(7, 1, "3.5.30"), now, Reason.INITIAL));
      writer.accept(new Compaction(-1, -1));
      writer.accept(RevisionRecord.put(new Revision(2, 0), row.build()));
      writer.accept(new Complete(2, now));
      assertThat(writer.commit()).isEqualTo(2);
    }
  }

  @AfterAll
  static void stop() throws Exception {
    s3.close();
  }

  private static String address() {
    return "s3://" + s3.bucket() + "/prod?region=us-east-1&endpoint=" + s3.endpoint();
  }

  private static ObjectStoreCredentials login() {
    return new ObjectStoreCredentials(s3.accessKey(), s3.secretKey());
  }

  /** Returns a restore that runs {@code beforeCommit} when it has read everything. */
  private static FullRestore restore(RestoreTarget target, Step beforeCommit) {
    RestoreListener listener =
        new RestoreListener() {
          @Override
          public void rowsRead(long rows) {
            try {
              beforeCommit.run();
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          }
        };
    return Restore.from(RestoreSource.repository(address()).withCredentials(login()))
        .reportingTo(listener)
        .into(target)
        .resumable();
  }

  private static FullRestore restore(RestoreTarget target) {
    return restore(target, () -> {});
  }

  /**
   * Returns a folder with the files of a running restore, as another process's kill leaves them.
   */
  private Path killed(Kind kind) throws Exception {
    Path running = folder.resolve("running");
    Path killed = folder.resolve("killed");
    restore(
            kind.in(running),
            () -> {
              try (Stream<Path> tree = Files.walk(running)) {
                for (Path path : tree.toList()) {
                  String name = running.relativize(path).toString();
                  Files.copy(path, killed.resolve(name.replaceAll("-[0-9a-f]{16}-", "-0-")));
                }
              }
            })
        .run();
    assertThat(names(killed)).hasSize(2);
    return killed;
  }

  private static List<String> names(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.map(entry -> entry.getFileName().toString()).toList();
    }
  }

  @ParameterizedTest
  @EnumSource
  void removesWhatKilledRestoreLeft(Kind kind) throws Exception {
    Path disk = killed(kind);

    restore(kind.in(disk)).run();

    assertThat(names(disk)).containsExactly("data");
  }

  @Test
  void removesLeftoversIfTargetWasCreatedSince() throws Exception {
    Path disk = killed(Kind.MEMBER);
    Files.createDirectory(disk.resolve("data"));

    restore(Kind.MEMBER.in(disk)).run();

    assertThat(names(disk)).containsExactly("data");
    assertThat(names(disk.resolve("data"))).containsExactly("member");
  }

  @Test
  void removesLeftoversIfKilledRestoreWasComplete() throws Exception {
    Path disk = killed(Kind.MEMBER);
    Files.move(folder.resolve("running/data"), disk.resolve("data"));

    assertThatThrownBy(restore(Kind.MEMBER.in(disk))::run)
        .isInstanceOf(TargetRefusedException.class);

    assertThat(names(disk)).containsExactly("data");
    assertThat(disk.resolve("data/member/snap/db")).exists();
  }

  @ParameterizedTest
  @EnumSource
  void leavesFilesOfRunningRestoreAlone(Kind kind) throws Exception {
    RestoreTarget target = kind.in(folder);

    restore(
            target,
            () -> {
              List<String> before = names(folder);
              assertThatThrownBy(restore(target)::run)
                  .hasMessageContaining("another restore is running");
              assertThat(names(folder)).containsExactlyInAnyOrderElementsOf(before);
            })
        .run();

    assertThat(names(folder)).containsExactly("data");
  }

  @Test
  void succeedsIfDownloadsCannotBeDeleted() throws Exception {
    Path obstacle = folder.resolve(".data.download/not/empty");

    RestoreResult result =
        restore(Kind.MEMBER.in(folder), () -> Files.createDirectories(obstacle)).run();

    assertThat(result.transfer().revision()).isEqualTo(2);
    assertThat(folder.resolve("data/member/snap/db")).exists();
  }
}
