package io.lodestone.backup.setup;

import com.google.common.collect.Maps;
import io.lodestone.restore.access.AgentVariables;
import io.lodestone.restore.machine.units.AgentUnit;
import io.lodestone.restore.machine.units.InstalledAgent;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.settings.FilePaths;
import io.lodestone.settings.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Carries the variables with which a setup has worked over to the agent's unit. Stateless. */
final class ServiceEnvironment {
  private static final Pattern SETTINGS =
      Pattern.compile(
          "(?i:(https?|no)_proxy)|SSL_CERT_(FILE|DIR)|LODESTONE_JAVA_OPTS|AWS_(REGION|CA_BUNDLE|ENDPOINT_URL\\w*)");
  private static final Pattern VAULT =
      Pattern.compile("(VAULT|BAO)_(TOKEN|TOKEN_FILE|CACERT|NAMESPACE)");
  private static final Pattern AWS_KEYS = Pattern.compile("AWS_(ACCESS_KEY_ID|SECRET_ACCESS_KEY)");
  private static final Pattern PATHS =
      Pattern.compile(".*_(FILE|CACERT|CA_BUNDLE|APPLICATION_CREDENTIALS)");

  private ServiceEnvironment() {}

  /** Returns the variables of an agent's unit, except for the place of its Java. */
  static Map<String, String> of(InstalledAgent agent) throws IOException {
    Map<String, String> variables = new HashMap<>(agent.variables());
    Path file = agent.settings().resolveSibling(AgentUnit.ENVIRONMENT);
    if (Files.exists(file)) {
      variables.putAll(AgentVariables.parse(Files.readString(file)));
    }
    return AgentVariables.usable(variables);
  }

  static String format(Map<String, String> variables) {
    StringBuilder text = new StringBuilder();
    variables.forEach((name, value) -> text.append(line(name, value)));
    return text.toString();
  }

  static List<Path> namedFiles(Map<String, String> variables) {
    return Maps.filterKeys(variables, name -> PATHS.matcher(name).matches()).values().stream()
        .map(Path::of)
        .toList();
  }

  /**
   * Adds the variables that {@code file} lacks, and returns their names. Secrets are saved only if
   * the keyset needs them, and temporary AWS keys never.
   *
   * @param keyset its address; empty for a backup that is not encrypted
   */
  public static List<String> save(
      Path file, Map<String, String> environment, Optional<String> keyset) throws IOException {
    Predicate<String> needed =
        SETTINGS
            .asMatchPredicate()
            .or(keyset.isPresent() ? neededFor(keyset.get(), environment) : name -> false);
    return add(file, Maps.filterKeys(environment, needed::test));
  }

  /** Adds those of the variables that {@code file} lacks, and returns their names. */
  static List<String> add(Path file, Map<String, String> variables) throws IOException {
    String before = Files.exists(file) ? Files.readString(file) : "";
    Map<String, String> added =
        new TreeMap<>(
            Maps.filterKeys(
                variables,
                name -> before.lines().noneMatch(line -> line.strip().startsWith(name + "="))));
    added.values().removeIf(String::isBlank);
    if (!added.isEmpty()) {
      StringBuilder text =
          new StringBuilder(before.isEmpty() || before.endsWith("\n") ? before : before + "\n");
      added.forEach((name, value) -> text.append(line(name, value)));
      DurableFiles.replace(
          file,
          text.toString(),
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }
    return List.copyOf(added.keySet());
  }

  private static Predicate<String> neededFor(String keyset, Map<String, String> environment)
      throws IOException {
    String text = keysetText(keyset, environment);
    boolean vault = text.contains("hcvault://");
    boolean lastingKms =
        text.contains("aws-kms://") && !environment.containsKey("AWS_SESSION_TOKEN");
    return name ->
        keyset.equals("env:" + name)
            || (vault && VAULT.matcher(name).matches())
            || (lastingKms && AWS_KEYS.matcher(name).matches());
  }

  /**
   * A wrapped keyset has the address of its key service. Empty for the keysets of other providers.
   */
  static String keysetText(String keyset, Map<String, String> environment) throws IOException {
    if (keyset.startsWith("env:")) {
      return environment.getOrDefault(keyset.substring("env:".length()), "");
    }
    Path file = Path.of(keyset.replaceFirst("^file:", ""));
    return Files.isRegularFile(file) ? TextFile.read(file) : "";
  }

  /** The unit has another working directory, so paths become absolute. */
  private static String line(String name, String value) {
    String saved =
        PATHS.matcher(name).matches() ? FilePaths.parse(value).toAbsolutePath().toString() : value;
    return name + "=\"" + saved.replaceAll("[\\\\\"$`]", "\\\\$0") + "\"\n";
  }
}
