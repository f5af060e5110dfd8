package io.lodestone.restore.salvage;

import com.google.common.collect.Comparators;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.Consent;
import io.lodestone.api.Harm;
import io.lodestone.api.KeyText;
import io.lodestone.api.Operation;
import io.lodestone.api.Plan;
import io.lodestone.api.Quantities;
import io.lodestone.api.Shortfall;
import io.lodestone.api.Target;
import io.lodestone.etcdfile.db.SnapshotFileSink;
import io.lodestone.etcdfile.salvage.KeyDoubt;
import io.lodestone.etcdfile.salvage.NonKeyState;
import io.lodestone.etcdfile.salvage.Salvage;
import io.lodestone.etcdfile.salvage.SalvageReport;
import io.lodestone.restore.Restore;
import io.lodestone.restore.archive.SnapshotArchive;
import io.lodestone.restore.archive.UnpackedSnapshot;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StoreImportOptions;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.PrivateFiles;
import io.lodestone.revisions.files.ScratchDirectory;
import io.lodestone.settings.InvalidConfigException;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Saves the keys of one cluster from files that etcd cannot open, as a snapshot file. Never writes
 * to its inputs. Set the inputs, then call {@link #writeTo}. Confined to one thread.
 *
 * <pre>{@code
 * SalvageReport report =
 *     SnapshotSalvage.spillingTo(temporary)
 *         .member(Path.of("/var/lib/etcd"))
 *         .backup(Restore.from(RestoreSource.repository("s3://backups/prod")))
 *         .writeTo(Path.of("saved.db"), Path.of("saved.db.doubts"));
 * }</pre>
 */
public final class SnapshotSalvage {
  private static final Harm USERS_LOST =
      new Harm(
          Harm.Kind.LOST_AUTHENTICATION,
          "no input has the users and roles, so the snapshot would have authentication off, even if the cluster had it on",
          "add another member's files, a snapshot or a backup");

  private final Path temporary;
  private final List<Input> inputs = new ArrayList<>();
  private final List<Path> directories = new ArrayList<>();

  private interface Input {
    /** Returns the latest time that the input can know of. */
    Instant addTo(Salvage salvage) throws IOException, InterruptedException;
  }

  private SnapshotSalvage(Path temporary) {
    this.temporary = temporary;
  }

  /** Begins a salvage. The directory needs room for about three times the inputs' databases. */
  public static SnapshotSalvage spillingTo(Path temporary) {
    return new SnapshotSalvage(temporary);
  }

  /** Adds the data directory of a stopped member, or the directory of its log. */
  @CanIgnoreReturnValue
  public SnapshotSalvage member(Path directory) {
    directories.add(directory);
    inputs.add(salvage -> salvage.addMember(directory));
    return this;
  }

  /**
   * Adds a member's database or a snapshot, damaged or not. An archive around it must be intact.
   */
  @CanIgnoreReturnValue
  public SnapshotSalvage snapshot(SnapshotArchive archive) {
    inputs.add(
        salvage -> {
          try (UnpackedSnapshot snapshot = archive.unpack()) {
            salvage.addDatabase(snapshot.file(), snapshot.name());
            return snapshot.time().at();
          }
        });
    return this;
  }

  /** Adds an intact backup. */
  @CanIgnoreReturnValue
  public SnapshotSalvage backup(Restore backup) {
    inputs.add(
        salvage -> {
          try (RevisionStream stream = backup.openForNewCluster()) {
            return salvage.addBackup(stream);
          }
        });
    return this;
  }

  /**
   * Writes the snapshot. If there are doubts about keys, writes them to {@code doubtsFile} first, a
   * line each: the kind of doubt, the revision and the key, separated by tabs. Neither file may
   * exist. Refuses to write a snapshot whose users are lost.
   */
  public SalvageReport writeTo(Path file, Path doubtsFile)
      throws IOException, InterruptedException {
    return into(file, doubtsFile).run(Consent.NONE).result();
  }

  /**
   * Returns {@link #writeTo} as an operation. Only the salvage itself shows that the users are
   * lost, so that harm is not in the plan; it is refused before either file appears.
   */
  public Operation<Plan, SalvageReport> into(Path file, Path doubtsFile) {
    return new Operation<>() {
      @Override
      public Plan plan() throws IOException {
        for (Path output : List.of(file, doubtsFile)) {
          DurableFiles.requireAbsent(output);
          requireOutsideInputs(output);
        }
        return new Plan.Simple(
            List.of(new Target.LocalPath(file), new Target.LocalPath(doubtsFile)), List.of());
      }

      @Override
      public SalvageReport act(Plan plan, Consent consent)
          throws IOException, InterruptedException {
        return write(file, doubtsFile, consent);
      }

      @Override
      public List<Shortfall> prove(Plan plan, SalvageReport report) {
        return shortfalls(report, doubtsFile);
      }
    };
  }

  private static List<Shortfall> shortfalls(SalvageReport report, Path doubtsFile) {
    if (report.isLossless()) {
      return List.of();
    }
    List<String> losses = new ArrayList<>();
    if (!report.missing().isEmpty()) {
      losses.add("keys that were last written in the missing revisions are lost");
    }
    if (report.doubts() > 0) {
      losses.add(
          Quantities.count(report.doubts(), "key")
              + " may be stale, altered or missing: see "
              + doubtsFile);
    }
    if (!report.endKnown()) {
      losses.add(
          "writes after revision "
              + report.revision()
              + " may be missing, so any key may be stale");
    }
    if (losses.isEmpty()) {
      losses.add(
          report.hasEveryV3Write()
              ? "the v2 keys are not salvaged"
              : "the last changes of leases, users and roles may be missing");
    }
    return List.of(
        new Shortfall(
            String.join("; ", losses),
            "if you have other members' files, a snapshot or a backup, salvage again with those too"));
  }

  private SalvageReport write(Path file, Path doubtsFile, Consent consent)
      throws IOException, InterruptedException {
    PrivateFiles.createDirectories(DurableFiles.parent(file));
    try (Salvage salvage = Salvage.in(temporary);
        ScratchDirectory beside =
            ScratchDirectory.create(DurableFiles.parent(doubtsFile), "doubts");
        ScratchDirectory staging = ScratchDirectory.create(DurableFiles.parent(file), "snapshot");
        SnapshotFileSink sink =
            new SnapshotFileSink(
                staging.path().resolve(file.getFileName()), StoreImportOptions.EXACT)) {
      Instant newest = Instant.EPOCH;
      for (Input input : inputs) {
        newest = Comparators.max(newest, input.addTo(salvage));
      }
      Path lines = PrivateFiles.createFile(beside.path().resolve("doubts"));
      SalvageReport report;
      try (BufferedWriter out = Files.newBufferedWriter(lines)) {
        report = salvage.writeTo(sink, doubt -> out.write(line(doubt)));
      }
      if (report.nonKeyState().origin() == NonKeyState.Origin.LOST) {
        consent.require(List.of(USERS_LOST));
      }
      if (report.doubts() > 0) {
        DurableFiles.publish(lines, doubtsFile);
      }
      long unused = sink.commit();
      Path staged = staging.path().resolve(file.getFileName());
      // A restore takes the time of a snapshot file for the time of its state.
      Files.setLastModifiedTime(staged, FileTime.from(newest));
      DurableFiles.publish(staged, file);
      return report;
    }
  }

  private void requireOutsideInputs(Path output) {
    for (Path directory : directories) {
      if (output.toAbsolutePath().normalize().startsWith(directory.toAbsolutePath().normalize())) {
        throw new InvalidConfigException(
            output + " is inside " + directory + ", which is being salvaged",
            "write to another disk: this one may be failing");
      }
    }
  }

  private static String line(KeyDoubt doubt) {
    String kind = doubt.kind().name().toLowerCase(Locale.ROOT).replace('_', '-');
    return kind + "\t" + doubt.revision() + "\t" + KeyText.of(doubt.key()) + "\n";
  }
}
