package io.lodestone.migrate.directory;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.lodestone.concurrent.Scheduler;
import io.lodestone.json.RecordCodec;
import io.lodestone.revisions.files.PrivateFiles;
import java.io.CharConversionException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Stores the {@link MigrationActivity} of the running process for others to read. Immutable. */
public record ActivityFile(Path directory, Scheduler scheduler) {
  private static final RecordCodec CODEC =
      new RecordCodec(Map.of(Instant.class, Instant::parse), Map.of());

  /** An older file was left by a process that has died. */
  private static final Duration FRESH = Duration.ofSeconds(10);

  /** A file that was touched so long after its content was made could not be written since. */
  private static final Duration LAG = Duration.ofSeconds(2);

  private Path file() {
    return directory.resolve("activity.json");
  }

  public void write(MigrationActivity activity) throws IOException {
    Path temporary = directory.resolve("activity.json.new");
    Files.deleteIfExists(temporary);
    Files.write(PrivateFiles.createFile(temporary), CODEC.write(activity));
    // The time of a file server may differ from ours.
    Files.setLastModifiedTime(temporary, FileTime.from(activity.at()));
    Files.move(temporary, file(), StandardCopyOption.ATOMIC_MOVE);
  }

  /** Shows that the process lives, although it cannot write. That needs no space. */
  public void touch() throws IOException {
    if (Files.notExists(file())) {
      Path unused = PrivateFiles.createFile(file());
    }
    Files.setLastModifiedTime(file(), FileTime.from(scheduler.now()));
  }

  public void delete() throws IOException {
    Files.deleteIfExists(file());
  }

  /** Empty if no process runs the migration. */
  public Optional<MigrationActivity> read() throws IOException {
    try {
      Instant touched = Files.getLastModifiedTime(file()).toInstant();
      Optional<MigrationActivity> stored =
          parse(Files.readAllBytes(file())).filter(one -> touched.isBefore(one.at().plus(LAG)));
      return Optional.of(stored.orElseGet(() -> unknown(touched)))
          .filter(activity -> activity.at().plus(FRESH).isAfter(scheduler.now()));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  private static Optional<MigrationActivity> parse(byte[] json) throws IOException {
    try {
      return Optional.of(CODEC.read(MigrationActivity.class, json, 0, json.length));
    } catch (JsonProcessingException | CharConversionException e) {
      return Optional.empty(); // The file is never synced, so a power loss may tear it.
    }
  }

  private MigrationActivity unknown(Instant at) {
    String reason = "the process cannot write to " + directory;
    return new MigrationActivity(
        at,
        "free space for its status",
        Optional.empty(),
        Optional.of(new MigrationActivity.RollbackForecast(0, Optional.of(reason))),
        List.of(reason + "; it keeps running, and its log has its state; free some space"));
  }
}
