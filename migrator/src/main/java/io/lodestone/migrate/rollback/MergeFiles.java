package io.lodestone.migrate.rollback;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.lodestone.api.LeaseId;
import io.lodestone.json.JsonMappers;
import io.lodestone.migrate.MergeReport;
import io.lodestone.revisions.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The files of a merge in a migration's directory. Immutable. */
public record MergeFiles(Path directory) {
  private static final ObjectMapper JSON = JsonMappers.plain();

  /**
   * Adds to the leases that the source has lost, and returns all. When this returns, they are on
   * disk.
   */
  Set<LeaseId> addLostLeases(Set<LeaseId> leases) throws IOException {
    Path file = directory.resolve("lost-leases");
    Set<LeaseId> all = new HashSet<>(leases);
    if (Files.exists(file)) {
      Files.readAllLines(file).forEach(id -> all.add(new LeaseId(Long.parseUnsignedLong(id, 16))));
    }
    DurableFiles.replace(file, all.stream().map(id -> id + "\n").collect(Collectors.joining()));
    return all;
  }

  /** Stores the report for the process that has asked for the merge. */
  void writeReport(MergeReport report) throws IOException {
    ObjectNode json =
        JSON.createObjectNode().put("puts", report.puts()).put("deletes", report.deletes());
    report.kept().forEach(key -> json.withArray("kept").add(key.toByteArray()));
    report.overwritten().forEach(key -> json.withArray("overwritten").add(key.toByteArray()));
    DurableFiles.replace(reportFile(), JSON.writeValueAsString(json));
  }

  /** Empty if no merge was completed. */
  public Optional<MergeReport> readReport() throws IOException {
    if (Files.notExists(reportFile())) {
      return Optional.empty();
    }
    JsonNode json = JSON.readTree(Files.readAllBytes(reportFile()));
    return Optional.of(
        new MergeReport(
            json.path("puts").asLong(),
            json.path("deletes").asLong(),
            keys(json.path("kept")),
            keys(json.path("overwritten")),
            overwrittenValues()));
  }

  /** The file with the source's values that a merge has replaced. */
  Path overwrittenValues() {
    return directory.resolve("overwritten.jsonl");
  }

  private Path reportFile() {
    return directory.resolve("merge.json");
  }

  private static List<ByteString> keys(JsonNode array) throws IOException {
    List<ByteString> keys = new ArrayList<>();
    for (JsonNode key : array) {
      keys.add(ByteString.copyFrom(key.binaryValue()));
    }
    return keys;
  }
}
