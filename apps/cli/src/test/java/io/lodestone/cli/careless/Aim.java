package io.lodestone.cli.careless;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.cli.Cli;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * The repository and keyset that a command is given: mostly the saved ones, and sometimes those of
 * the other cluster or of an earlier step.
 */
record Aim(Machine machine, Backup backup, Path savedKeyset, String options) {
  static Aim draw(Site site) {
    Machine machine = site.anyMachine();
    Machine other = site.other(machine);
    Backup any = site.anyOf(site.backups());
    String saved = machine.saved();
    return switch (site.random().nextInt(12)) {
      case 0 ->
          new Aim(machine, any, machine.savedKeyset(), saved + " --repository " + any.address());
      case 1 ->
          new Aim(
              machine,
              machine.backup(),
              other.savedKeyset(),
              saved + " --keyset " + other.keyset());
      case 2 ->
          new Aim(
              machine,
              other.backup(),
              other.savedKeyset(),
              saved + " --repository " + other.backup().address() + " --keyset " + other.keyset());
      default -> saved(machine);
    };
  }

  static Aim saved(Machine machine) {
    return new Aim(machine, machine.backup(), machine.savedKeyset(), machine.saved());
  }

  /** Checks a command that has called the backup good. */
  void assertKeysetOpens() {
    if (!backup.promises().isEmpty()) {
      assertThat(backup.keysets())
          .as("the keysets of a backup that has passed")
          .contains(savedKeyset);
    }
  }

  /** Runs a command, and checks that a refusal has left the repository as it was. */
  @CanIgnoreReturnValue
  Result type(Site site, String command, String... more) throws Exception {
    Map<Path, String> before = backup.files();
    Result result = site.shell().type(machine, command + " " + options + " --output json", more);
    if (result.refused() && !site.hasAgent(backup)) {
      assertThat(backup.files()).as("the repository after a refusal").isEqualTo(before);
    }
    return result;
  }

  /** Records that a command has called a revision restorable with this keyset. */
  void promise(Site site, String lineage, long revision) {
    backup.promise(
        new Backup.Promise(site.ownerOf(lineage), lineage, revision, savedKeyset, false));
  }

  /** Describes the lineage that these options select, if they select one. */
  Optional<JsonNode> describe(Site site) throws Exception {
    Cli.Outcome outcome = site.shell().askOn(machine, "backup describe --output json " + options);
    return outcome.out().isEmpty() ? Optional.empty() : Optional.of(outcome.json());
  }

  long lastRevisionOf(Site site, String lineage) throws Exception {
    Cli.Outcome outcome =
        site.shell()
            .askOn(machine, "backup describe --output json --lineage " + lineage + " " + options);
    return outcome.json().path("lastRevision").asLong();
  }
}
