package io.lodestone.migrate;

import io.lodestone.migrate.MigrationOptions.Hooks;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Option;

/**
 * The settings of a migration that are plain values, each with its name, help and default. The
 * command line and {@code migration.yaml} fill these fields by their annotations, and {@link
 * MigrationBuilder} by its methods. Those of a {@link MigrationOptions} never change.
 */
@NullMarked
public final class MigrationSettings implements Cloneable {
  @Option(
      names = "--by-log",
      description =
          "with --to-data-dir: ship revisions to the new members' peer URLs as Raft"
              + " entries, which keeps up with any write rate; until the cutover they accept no"
              + " writes and expire no leases")
  boolean byLog;

  @Option(
      names = "--by-members",
      description =
          "replace members instead of building a new cluster: those in"
              + " --to-initial-cluster join the source one by one, and the old ones leave after"
              + " the cutover; writers never wait")
  boolean byMembers;

  @Option(
      names = "--to-running",
      description =
          "instead, replay everything into a running, empty destination through its API,"
              + " one transaction per revision; see --copy-users")
  boolean toRunning;

  @Option(
      names = "--late-seed",
      description =
          "for a source that writes faster than a destination can replay: keep a local"
              + " copy, and write and start the destination only after the source is fenced;"
              + " writers wait meanwhile")
  boolean lateSeed;

  @Option(
      names = "--hash",
      paramLabel = "WHEN",
      description =
          "when to compare HashKV: in-fence (writers wait about a second per GiB),"
              + " after-cutover (only running digests are compared while they wait), or by-size"
              + " (the default; in-fence up to 2 MiB)")
  HashTiming hashTiming = HashTiming.BY_SIZE;

  @Option(
      names = "--copy-users",
      description =
          "with --to-running: replace the destination's users, roles and passwords with"
              + " the source's; default: only if it has none, and would otherwise serve strangers")
  Optional<Boolean> copyUsers = Optional.empty();

  @Option(
      names = "--start-command",
      paramLabel = "COMMAND",
      description =
          "command that starts the destination on the new data directories and returns;"
              + " without it, start the destination yourself")
  Optional<String> startCommand = Optional.empty();

  @Option(
      names = "--stop-command",
      paramLabel = "COMMAND",
      description =
          "command that stops the destination and returns; needed to seed it again, if the"
              + " source writes faster than the destination can replay or an attempt with"
              + " --late-seed fails")
  Optional<String> stopCommand = Optional.empty();

  @Option(
      names = "--fence",
      paramLabel = "HOW",
      description =
          "how to stop writes on the source for the cutover: alarm (the default; raises a"
              + " CORRUPT alarm, which your monitoring will report), auth (revokes write"
              + " permissions from roles; root can still write, and leases still expire), hook"
              + " (runs --fence-command), or none (you stop the writers yourself)")
  FenceKind fence = FenceKind.ALARM;

  @Option(
      names = "--fence-command",
      paramLabel = "COMMAND",
      description = "command that stops the writers and returns")
  Optional<String> fenceCommand = Optional.empty();

  @Option(
      names = "--unfence-command",
      paramLabel = "COMMAND",
      description = "command that lets the writers continue if the cutover is aborted")
  Optional<String> unfenceCommand = Optional.empty();

  @Option(
      names = "--cutover-command",
      paramLabel = "COMMAND",
      description =
          "command that points the clients at the destination, for example through DNS, a"
              + " load balancer or their configuration")
  Optional<String> cutoverCommand = Optional.empty();

  @Option(
      names = "--rollback-command",
      paramLabel = "COMMAND",
      description = "command that points the clients back at the source")
  Optional<String> rollbackCommand = Optional.empty();

  @Option(
      names = "--retire-command",
      paramLabel = "COMMAND",
      description =
          "the last step: a command that stops the source, or disconnects its clients for good")
  Optional<String> retireCommand = Optional.empty();

  @Option(
      names = {"--keep-rollback", "--keep-way-back"},
      description =
          "keep running after the cutover and record the destination's writes, so that"
              + " 'migrate rollback' loses nothing; ends with 'migrate rollback' or 'migrate finish'")
  boolean keepRollback;

  @Option(
      names = {"--timeout", "--patience"},
      paramLabel = "TIME",
      description =
          "how long to wait for the destination to start or come back, and for each"
              + " command; default: 10m")
  Duration timeout = MigrationBuilder.DEFAULT_TIMEOUT;

  @Option(
      names = {"--poll-interval", "--look-interval"},
      paramLabel = "TIME",
      description =
          "how often to poll leases and compactions, which a watch does not report; default: 1s")
  Duration pollInterval = Duration.ofSeconds(1);

  @Option(
      names = "--lease-grace",
      paramLabel = "TIME",
      description =
          "after the cutover, how long leases are kept alive for clients that are still switching; default: 30s")
  Duration leaseGrace = Duration.ofSeconds(30);

  /** Not annotated, since only {@code migrate run} has this option. */
  boolean cutoverWhenSteady;

  public MigrationMethod method() {
    if (byMembers) {
      return MigrationMethod.BY_MEMBERS;
    }
    return byLog ? MigrationMethod.BY_LOG : MigrationMethod.BY_API;
  }

  public boolean byLog() {
    return byLog;
  }

  public boolean byMembers() {
    return byMembers;
  }

  public boolean toRunning() {
    return toRunning;
  }

  public boolean lateSeed() {
    return lateSeed;
  }

  public HashTiming hashTiming() {
    return hashTiming;
  }

  /** Whether a running destination gets the source's users in place of its own. */
  public boolean copyUsers() {
    return copyUsers.orElse(false);
  }

  /** Whether it must not get them, not even to keep strangers out. */
  public boolean keepsUsers() {
    return !copyUsers.orElse(true);
  }

  public FenceKind fence() {
    return fence;
  }

  public Hooks hooks() {
    return new Hooks(
        startCommand, stopCommand, fenceCommand, unfenceCommand, cutoverCommand, rollbackCommand);
  }

  public Optional<String> retireCommand() {
    return retireCommand;
  }

  public boolean keepRollback() {
    return keepRollback;
  }

  public Duration timeout() {
    return timeout;
  }

  public Duration pollInterval() {
    return pollInterval;
  }

  public Duration leaseGrace() {
    return leaseGrace;
  }

  public boolean cutoverWhenSteady() {
    return cutoverWhenSteady;
  }

  MigrationSettings copy() {
    try {
      return (MigrationSettings) clone();
    } catch (CloneNotSupportedException e) {
      throw new IllegalStateException("the class is Cloneable", e);
    }
  }
}
