package io.lodestone.backup.setup;

import io.lodestone.repository.objects.ClientEnvironment;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.ServiceLogin;
import io.lodestone.repository.objects.StorageBackend;
import io.lodestone.repository.objects.StorageBackends;
import io.lodestone.repository.objects.s3.S3Backend;
import io.lodestone.restore.access.AgentVariables;
import io.lodestone.restore.machine.units.AgentUnit;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.settings.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Collects the logins that the agent's service will have, and gives the same to this process, so
 * that a setup tries them. Refuses a login that the service could not keep. Writes nothing.
 * Confined to one thread.
 */
@NullMarked
final class AgentLogin {
  private final Path file;
  private final Map<String, String> environment;
  private final Consumer<String> steps;
  private final Map<String, String> variables = new TreeMap<>();

  /**
   * @param shell is completed from an {@code agent.env} that exists already
   */
  AgentLogin(Path settings, Map<String, String> shell, Consumer<String> steps) {
    this.file = settings.resolveSibling(AgentUnit.ENVIRONMENT);
    this.environment = AgentVariables.beside(settings, shell).applyToProcess();
    this.steps = steps;
  }

  /** Finds the login for a repository, and returns the keys that belong in new settings. */
  Optional<ObjectStoreCredentials> findForNewSettings(String repository) throws IOException {
    Optional<StorageBackend> backend = StorageBackends.of(repository);
    if (backend.isEmpty()) {
      return Optional.empty();
    }
    ServiceLogin login = find(backend.get(), "the repository");
    if (login.keys().isEmpty()) {
      requireNoOtherLogin(backend.get(), login.variables());
    }
    add(login.variables());
    return login.keys();
  }

  /**
   * The same for existing settings without keys. They stay as they are, so keys become variables.
   */
  void findForSettingsWithoutKeys(String repository) throws IOException {
    Optional<StorageBackend> backend = StorageBackends.of(repository);
    if (backend.isPresent()) {
      addAsVariables(backend.get(), "the repository");
    }
  }

  /** A keyset that AWS KMS has wrapped needs a login of its own, wherever the repository is. */
  void findForKeyset(Optional<String> keyset) throws IOException {
    if (keyset.isPresent()
        && ServiceEnvironment.keysetText(keyset.get(), environment).contains("aws-kms://")) {
      addAsVariables(new S3Backend(), "AWS KMS");
    }
  }

  /** What the service needs in {@code agent.env}. */
  Map<String, String> variables() {
    return Map.copyOf(variables);
  }

  private void addAsVariables(StorageBackend backend, String service) throws IOException {
    ServiceLogin login = find(backend, service);
    Map<String, String> needed = new TreeMap<>(login.variables());
    login.keys().map(backend::asVariables).ifPresent(needed::putAll);
    requireNoOtherLogin(backend, needed);
    add(needed);
  }

  private ServiceLogin find(StorageBackend backend, String service) {
    ServiceLogin login = backend.serviceLogin(environment);
    steps.accept("the agent will log in to " + service + " with " + login);
    return login;
  }

  private void add(Map<String, String> more) {
    variables.putAll(more);
    more.forEach(ClientEnvironment::add);
  }

  /** The shell's variables win in this process, but those of the file would in the service. */
  private void requireNoOtherLogin(StorageBackend backend, Map<String, String> needed)
      throws IOException {
    Map<String, String> saved =
        Files.exists(file) ? AgentVariables.parse(TextFile.read(file)) : Map.of();
    for (Map.Entry<String, String> variable : saved.entrySet()) {
      String name = variable.getKey();
      if ((needed.containsKey(name) || backend.variableGroups().stream().anyMatch(name::matches))
          && !variable
              .getValue()
              .equals(needed.getOrDefault(name, environment.getOrDefault(name, "")))) {
        throw new InvalidConfigException(
            file + " gives the agent another login than this shell has, with " + name,
            "remove that login from the file; or keep it, and run this with plain sudo");
      }
    }
  }
}
