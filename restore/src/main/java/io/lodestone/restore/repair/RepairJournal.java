package io.lodestone.restore.repair;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.common.base.Preconditions;
import com.google.common.collect.ImmutableSortedMap;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.UnsupportedFormatException;
import io.lodestone.json.JsonMappers;
import io.lodestone.repository.notes.MemberList;
import io.lodestone.restore.machine.find.Platforms;
import io.lodestone.restore.root.RootFiles;
import io.lodestone.revisions.files.DurableFiles;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What the starts of one member remember; see {@code docs/formats/recovery-journal.md}. Immutable.
 *
 * @param mountPoints the volume of each of the member's directories at the last start
 * @param emptiedAt when a person last had the member start empty
 * @param repairs the last ones that were finished, the oldest first
 */
record RepairJournal(
    int version,
    Map<String, String> mountPoints,
    Optional<Seen> seen,
    Optional<Instant> emptiedAt,
    Optional<Attempt> attempt,
    List<RepairNote> repairs) {
  private static final int VERSION = 1;
  private static final int MAX_BYTES = 1 << 20;
  private static final JsonMapper JSON =
      JsonMappers.withOptionalsAndTimes()
          .addModule(Platforms.serviceTypes())
          .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .build();

  public static final RepairJournal EMPTY =
      new RepairJournal(
          VERSION, Map.of(), Optional.empty(), Optional.empty(), Optional.empty(), List.of());

  /** The data with which the member last started. A number that is unknown is 0. */
  public record Seen(
      Instant at,
      long clusterId,
      long appliedIndex,
      long revision,
      List<MemberList.Entry> members) {
    public Seen {
      Objects.requireNonNull(at);
      members = List.copyOf(members);
    }
  }

  /**
   * A repair that has begun, and has not been reported.
   *
   * @param aside the name of its folder in the data directory
   * @param clusterIds the clusters that this and the interrupted attempts before it were to join or
   *     start
   * @param note what to report if its data are installed
   */
  public record Attempt(String aside, List<Long> clusterIds, RepairNote note) {
    public Attempt {
      Preconditions.checkArgument(
          aside.matches("lodestone-recover-[\\w.-]+"), "not a folder of a repair");
      Preconditions.checkArgument(!clusterIds.isEmpty(), "no cluster");
      clusterIds = List.copyOf(clusterIds);
      Objects.requireNonNull(note);
    }
  }

  public RepairJournal {
    mountPoints = ImmutableSortedMap.copyOf(mountPoints);
    repairs = List.copyOf(repairs);
  }

  /**
   * Returns {@link #EMPTY} if there is no such file. Fails with a hint if it is damaged or newer.
   */
  public static RepairJournal read(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      JsonNode tree = JSON.readTree(in.readNBytes(MAX_BYTES));
      if (tree.path("version").asInt() > VERSION) {
        throw new UnsupportedFormatException(
            file + " has format version " + tree.path("version"),
            "use the release that wrote it, or delete it");
      }
      if (tree.path("version").asInt() != VERSION) {
        throw new JsonParseException("expected a version");
      }
      return JSON.treeToValue(tree, RepairJournal.class);
    } catch (NoSuchFileException e) {
      return EMPTY;
    } catch (JacksonException | CharConversionException e) {
      throw new CorruptDataException(
          file + " is damaged", "check that etcd's volumes are mounted, then delete it", e);
    }
  }

  /** When this returns, the journal is on disk. */
  public void write(Path file) throws IOException {
    RootFiles.createDirectories(DurableFiles.parent(file));
    RootFiles.replace(file, JSON.writeValueAsString(this));
  }

  public List<Long> attemptedClusterIds() {
    return attempt.map(Attempt::clusterIds).orElse(List.of());
  }

  public RepairJournal started(Map<String, String> volumes, Optional<Seen> data) {
    return new RepairJournal(version, volumes, data, emptiedAt, Optional.empty(), repairs);
  }

  public RepairJournal emptied(Instant now) {
    return new RepairJournal(
        version, mountPoints, Optional.empty(), Optional.of(now), Optional.empty(), repairs);
  }

  public RepairJournal attempting(String aside, long clusterId, RepairNote note) {
    List<Long> ids =
        Stream.concat(
                attemptedClusterIds().stream().filter(id -> id != clusterId), Stream.of(clusterId))
            .toList();
    return new RepairJournal(
        version, mountPoints, seen, emptiedAt, Optional.of(new Attempt(aside, ids, note)), repairs);
  }

  /** Returns the journal after the data of its attempt were installed and reported. */
  public RepairJournal repaired() {
    Attempt done = attempt.orElseThrow();
    List<RepairNote> last =
        Stream.concat(repairs.stream(), Stream.of(done.note()))
            .skip(Math.max(0, repairs.size() + 1 - RepairDecision.LIMIT))
            .toList();
    Seen data =
        new Seen(
            done.note().at(),
            done.clusterIds().get(done.clusterIds().size() - 1),
            0,
            0,
            seen.map(Seen::members).orElse(List.of()));
    return new RepairJournal(
        version, mountPoints, Optional.of(data), emptiedAt, Optional.empty(), last);
  }
}
