package io.lodestone.migrate.plan;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The settings that a new migration gets unless its user gives others. Immutable.
 *
 * @param findings what the user should know about them
 * @param dataDirectory for the new members' data, if the migration writes any
 */
@NullMarked
public record MigrationDefaults(
    List<String> findings, Path directory, Optional<Path> dataDirectory, boolean keepRollback) {
  /** Whether and when a migration writes the data directories of etcd members. */
  public enum Seeding {
    NONE,
    BEFORE_REPLAY,
    /** By log or with a late seed, which both hold leases by checkpoints. */
    WITH_HOLDS
  }

  public MigrationDefaults {
    findings = List.copyOf(findings);
  }

  /** For a migration whose members the user starts. Its directories go into {@code folder}. */
  public static MigrationDefaults of(MethodChoice choice, Seeding seeding, Path folder) {
    List<String> findings = new ArrayList<>(choice.findings());
    if (seeding == Seeding.WITH_HOLDS && !choice.fromKine()) {
      findings.add("For the sake of locks, " + LockChecks.DESTINATION_FLAGS + ".");
    }
    return in(folder, findings, seeding, !choice.fromKine());
  }

  /**
   * For members that the migration replaces. Unless it moves the clients, only the user knows when
   * it may end.
   */
  public static MigrationDefaults ofReplacedMembers(boolean movesClients, Path folder) {
    return in(
        folder,
        List.of("The members are replaced one by one, so writers are never fenced."),
        Seeding.NONE,
        !movesClients);
  }

  /** For a new cluster that the migration sets up itself. */
  public static MigrationDefaults ofIsolatedMember(Path folder) {
    return in(
        folder,
        List.of(
            "No other machine can reach this member's peer URL, so it is copied to a new cluster. After 'migrate cutover', give the clients the new address."),
        Seeding.WITH_HOLDS,
        true);
  }

  private static MigrationDefaults in(
      Path folder, List<String> findings, Seeding seeding, boolean keepRollback) {
    return new MigrationDefaults(
        findings,
        folder.resolve("default.migration"),
        seeding == Seeding.NONE ? Optional.empty() : Optional.of(folder.resolve("new-members")),
        keepRollback);
  }
}
