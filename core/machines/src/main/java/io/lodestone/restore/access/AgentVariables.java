package io.lodestone.restore.access;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.objects.ClientEnvironment;
import io.lodestone.repository.objects.StorageBackends;
import io.lodestone.restore.machine.units.AgentUnit;
import io.lodestone.restore.machine.units.EnvironmentFile;
import io.lodestone.settings.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.slf4j.LoggerFactory;

/**
 * Completes a command's variables from the {@code agent.env} beside its settings, so that it
 * reaches the same repository as the agent. The command's own variables win. Immutable.
 */
@NullMarked
public final class AgentVariables {
  /** Each group comes from one place, so that one login's token never joins another's keys. */
  private static final List<String> GROUPS =
      Stream.concat(
              StorageBackends.all().stream().flatMap(backend -> backend.variableGroups().stream()),
              Stream.of("(VAULT|BAO)_TOKEN(_FILE)?", "(?i)(https?|no)_proxy"))
          .toList();

  private final Map<String, String> own;
  private final Map<String, String> added;

  private AgentVariables(Map<String, String> own, Map<String, String> added) {
    this.own = own;
    this.added = added;
  }

  /** An unreadable file only causes a warning, since the command's own variables may suffice. */
  public static AgentVariables beside(Path settings, Map<String, String> own) {
    Path file = settings.resolveSibling(AgentUnit.ENVIRONMENT);
    Map<String, String> added = new HashMap<>();
    try {
      if (Files.exists(file)) {
        added.putAll(parse(TextFile.read(file)));
      }
    } catch (IOException | LodestoneException e) {
      LoggerFactory.getLogger(AgentVariables.class)
          .atWarn()
          .addKeyValue("file", file)
          .addKeyValue("reason", FailureText.reason(e))
          .log("cannot read the agent's variables; run as its user, or set them yourself");
    }
    added.keySet().removeIf(name -> isOverridden(name, own));
    return new AgentVariables(own, added);
  }

  /** Returns the variables of an environment file, except for the place of Java. */
  public static Map<String, String> parse(String text) {
    return usable(EnvironmentFile.parse(text));
  }

  /** Returns a unit's variables, except for blank ones and the place of Java. */
  public static Map<String, String> usable(Map<String, String> ofUnit) {
    Map<String, String> variables = new TreeMap<>(ofUnit);
    variables.keySet().removeIf(name -> name.equals("JAVA_HOME") || !name.matches("\\w+"));
    variables.values().removeIf(String::isBlank);
    return variables;
  }

  private static boolean isOverridden(String name, Map<String, String> own) {
    return own.containsKey(name)
        || GROUPS.stream()
            .filter(name::matches)
            .anyMatch(group -> own.keySet().stream().anyMatch(other -> other.matches(group)));
  }

  /** Returns the variables with which to read the settings. */
  public Map<String, String> all() {
    Map<String, String> all = new HashMap<>(own);
    all.putAll(added);
    return all;
  }

  /** Passes the agent's variables to this process's clients, and returns {@link #all}. */
  @CanIgnoreReturnValue
  public Map<String, String> applyToProcess() {
    added.forEach(ClientEnvironment::add);
    return all();
  }
}
