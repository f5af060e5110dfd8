package io.lodestone.migrate.run;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.lodestone.json.RecordCodec;
import io.lodestone.migrate.MigrationActivity;
import io.lodestone.revisions.files.PrivateFiles;
import java.io.CharConversionException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/** Stores the {@link MigrationActivity} of the running process for others to read. Immutable. */
public record ActivityFile(Path directory) {
  private static final RecordCodec CODEC =
      new RecordCodec(Map.of(Instant.class, Instant::parse), Map.of());

  /** An older file was left by a process that has died. */
  private static final Duration FRESH = Duration.ofSeconds(10);

  private Path file() {
    return directory.resolve("activity.json");
  }

  void write(MigrationActivity activity) throws IOException {
    Path temporary = directory.resolve("activity.json.new");
    Files.deleteIfExists(temporary);
    Files.write(PrivateFiles.createFile(temporary), CODEC.write(activity));
    Files.move(temporary, file(), StandardCopyOption.ATOMIC_MOVE);
  }

  void delete() throws IOException {
    Files.deleteIfExists(file());
  }

  /** Empty if no process runs the migration. */
  public Optional<MigrationActivity> read() throws IOException {
    try {
      byte[] json = Files.readAllBytes(file());
      return Optional.of(CODEC.read(MigrationActivity.class, json, 0, json.length))
          .filter(activity -> activity.at().plus(FRESH).isAfter(Instant.now()));
    } catch (NoSuchFileException | JsonProcessingException | CharConversionException e) {
      return Optional.empty(); // The file is never synced, so a power loss may tear it.
    }
  }
}
