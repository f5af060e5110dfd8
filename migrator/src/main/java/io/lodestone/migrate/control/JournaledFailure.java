package io.lodestone.migrate.control;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.Remedy;
import io.lodestone.client.ClientRemedy;
import io.lodestone.migrate.directory.MigrationRequest;
import io.lodestone.migrate.remedy.MigrationRemedy;
import io.lodestone.migrate.rollback.Rollback;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Converts between a failure and the facts of its FAILED entry in the journal. A process that has
 * sent a request thus fails with the same advice as the process that ran the migration.
 */
final class JournaledFailure {
  private JournaledFailure() {}

  static Map<String, String> facts(Exception failure) {
    if (!(failure instanceof LodestoneException known)) {
      return Map.of("message", String.valueOf(failure.getMessage()));
    }
    String remedies =
        known.remedies().stream().map(String::valueOf).collect(Collectors.joining(","));
    return Map.of(
        "message", String.valueOf(known.getMessage()), "hint", known.hint(), "remedies", remedies);
  }

  /**
   * Rebuilds the failure that has ended {@code request}. Leaves out remedies that are unknown here.
   */
  static LodestoneException of(Map<String, String> facts, MigrationRequest request) {
    String message = String.valueOf(facts.get("message"));
    String hint = facts.get("hint");
    if (hint != null) {
      return new LodestoneException(message, hint)
          .remediedBy(remedies(facts.getOrDefault("remedies", "")));
    }
    return request == MigrationRequest.ROLLBACK
        ? new LodestoneException(message, Rollback.MERGE_HINT).remediedBy(MigrationRemedy.MERGE)
        : new LodestoneException(
            message,
            "see the output of the process that ran the migration; fix the cause and run it again");
  }

  private static Remedy[] remedies(String names) {
    return Arrays.stream(names.split(",", -1))
        .flatMap(name -> known().filter(remedy -> remedy.toString().equals(name)))
        .toArray(Remedy[]::new);
  }

  private static Stream<Remedy> known() {
    return Stream.concat(
        Arrays.stream(MigrationRemedy.values()), Arrays.stream(ClientRemedy.values()));
  }
}
