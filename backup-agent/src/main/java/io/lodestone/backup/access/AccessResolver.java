package io.lodestone.backup.access;

import com.google.common.base.Suppliers;
import io.lodestone.api.LodestoneException;
import io.lodestone.backup.config.LocalAddresses;
import io.lodestone.backup.config.NamedCluster;
import io.lodestone.backup.config.SettingsLocation;
import io.lodestone.backup.setup.AgentVariables;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.ClusterAccess;
import io.lodestone.client.ClusterLogin;
import io.lodestone.client.Credentials;
import io.lodestone.client.Endpoint;
import io.lodestone.repository.ConfiguredCluster;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.restore.settings.AgentSettings;
import io.lodestone.tls.SecretSource;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.LoggerFactory;

/**
 * Completes what a command was told about its cluster and its repository. Each value comes from the
 * first of these sources that has it:
 *
 * <ol>
 *   <li>The command's options.
 *   <li>The selected cluster of the agent's settings. A command selects one by naming it, by {@code
 *       LODESTONE_CLUSTER}, or by lacking a repository that it needs.
 *   <li>Variables, such as etcdctl's.
 *   <li>The certificates and the login that the settings have for the same endpoints.
 * </ol>
 *
 * <p>A recovery adds each machine's own settings, and then its kept ones. Settings are read when a
 * value is first asked for. Thread-safe.
 */
public final class AccessResolver {
  public static final String CLUSTER_VARIABLE = "LODESTONE_CLUSTER";
  private static final String REPOSITORY_VARIABLE = "LODESTONE_REPOSITORY";
  private static final int DEFAULT_PORT = 2379;
  public static final String DEFAULT_ENDPOINT = "127.0.0.1:" + DEFAULT_PORT;

  private final SettingsLocation location;
  private final AccessRequest request;
  private final Consumer<String> notes;
  private final Supplier<Optional<Selected>> selected = Suppliers.memoize(this::select);

  private record Selected(NamedCluster cluster, String repository, AgentVariables variables) {}

  /**
   * @param notes receives warnings, and says which settings are used unless the command names them
   */
  public AccessResolver(SettingsLocation location, AccessRequest request, Consumer<String> notes) {
    this.location = location;
    this.request = request;
    this.notes = notes;
  }

  /** Returns the selected cluster. */
  public Optional<NamedCluster> cluster() {
    return selected.get().map(Selected::cluster);
  }

  /** Returns the selected cluster, unless the command means another one by its endpoints. */
  public Optional<NamedCluster> clusterOf(ClusterAccess given) {
    return given.endpoints().isEmpty() || request.namesSettings() ? cluster() : Optional.empty();
  }

  /**
   * Returns the address of the repository. If it is the selected cluster's, this process gets the
   * agent's variables, such as its proxy. They must not change the meaning of another address.
   */
  public Optional<String> repository(Optional<String> given) {
    if (request.repository() == AccessRequest.RepositoryNeed.NONE) {
      return given;
    }
    Optional<String> address =
        given.or(this::repositoryOfVariable).or(() -> selected.get().map(Selected::repository));
    address.flatMap(this::backedUpIn).ifPresent(found -> found.variables().applyToProcess());
    return address;
  }

  /** Returns the address of the keyset; empty if it is left to {@code LODESTONE_KEYSET}. */
  public Optional<String> keyset(Optional<String> given) {
    return request.repository() == AccessRequest.RepositoryNeed.NONE
        ? given
        : given.or(() -> cluster().flatMap(NamedCluster::keyset));
  }

  /** Returns the selected cluster's keys for this bucket; empty for any other address. */
  public Optional<ObjectStoreCredentials> credentialsFor(String address) {
    return backedUpIn(address).flatMap(found -> found.cluster().credentials());
  }

  /** Returns the selected cluster, if it is backed up to this address. */
  public Optional<ConfiguredCluster> clusterFor(String address) {
    return backedUpIn(address).map(found -> found.cluster().identity());
  }

  /** Applies the first two sources. */
  public ClusterAccess named(ClusterAccess given) {
    return clusterOf(given)
        .map(
            cluster ->
                given.or(withPassword(cluster.access(), selected.get().orElseThrow().variables())))
        .orElse(given);
  }

  /**
   * Applies all sources. If none names endpoints, the settings for port 2379 of this machine apply,
   * if there are any.
   *
   * @param variables adds what the variables say
   */
  public ClusterAccess resolve(ClusterAccess given, UnaryOperator<ClusterAccess> variables) {
    return withSavedLogin(variables.apply(named(given)));
  }

  /**
   * Applies the last source for a member that was found on this machine, and then its own files.
   */
  public ClusterAccess forLocalMember(ClusterAccess given, ClientOptions member) {
    int port = member.endpoints().get(0).port();
    ClusterAccess found = ClusterAccess.of(member);
    return withSaved(given, saved -> onThisMachine(saved, port).isPresent())
        .withEndpoints(found.endpoints())
        .or(found);
  }

  /** Returns the variables of the command. */
  public Map<String, String> environment() {
    return location.environment();
  }

  private ClusterAccess withSavedLogin(ClusterAccess access) {
    if (!access.endpoints().isEmpty()) {
      List<Endpoint> members = access.members();
      return withSaved(access, saved -> saved.members().containsAll(members));
    }
    ClusterAccess completed =
        withSaved(access, saved -> onThisMachine(saved, DEFAULT_PORT).isPresent());
    return completed.withEndpoints(
        onThisMachine(completed, DEFAULT_PORT).stream().map(Endpoint::toString).toList());
  }

  private static Optional<Endpoint> onThisMachine(ClusterAccess access, int port) {
    return access.members().stream()
        .filter(member -> member.port() == port && LocalAddresses.include(member.host()))
        .findFirst();
  }

  /** Another certificate than the saved one may be a login of its own, so it gets no user. */
  private ClusterAccess withSaved(ClusterAccess access, Predicate<ClusterAccess> isSameCluster) {
    Optional<Path> file = location.find();
    if (file.isEmpty()) {
      return access;
    }
    try {
      List<ClusterAccess> matching =
          AgentSettings.read(file.get()).clusters().stream()
              .map(AgentSettings.Cluster::source)
              .filter(saved -> saved.tls().isSet() || saved.login().user().isPresent())
              .filter(isSameCluster)
              .toList();
      if (matching.size() != 1) {
        return access;
      }
      ClusterAccess saved = matching.get(0).withSchemes();
      boolean ownCertificate =
          access.tls().certificateFile().isPresent()
              && !access.tls().certificateFile().equals(saved.tls().certificateFile());
      boolean needsLogin =
          !ownCertificate
              && (access.login().user().isEmpty() || access.login().password().isEmpty());
      ClusterLogin login =
          needsLogin
              ? withPassword(saved, AgentVariables.beside(file.get(), location.environment()))
                  .login()
              : ClusterLogin.NONE;
      ClusterAccess.Tls tls =
          access.tls().caFile().isPresent() ? saved.tls().onlyCertificate() : saved.tls();
      return access
          .withSchemes()
          .or(new ClusterAccess(saved.endpoints(), tls, readable(login), Optional.empty()));
    } catch (LodestoneException e) {
      LoggerFactory.getLogger(AccessResolver.class)
          .atDebug()
          .setCause(e)
          .log("cannot take a login from the settings");
      return access; // The command has not asked for them, and may need no login.
    }
  }

  /** Fails if the password cannot be read, as by another user than the agent's. */
  private static ClusterLogin readable(ClusterLogin login) {
    Optional<Credentials> unused = login.toCredentials(Map.of());
    return login;
  }

  /** A password in a variable may be in the agent's {@code agent.env}, which this process lacks. */
  private static ClusterAccess withPassword(ClusterAccess saved, AgentVariables variables) {
    ClusterLogin login = saved.login();
    return saved.withLogin(
        new ClusterLogin(
            login.user(),
            login.userOrigin(),
            login
                .password()
                .map(
                    secret ->
                        secret instanceof SecretSource.InVariable
                            ? new SecretSource.Known(
                                secret.open(variables.all()).value(), secret.origin())
                            : secret)));
  }

  private Optional<Selected> backedUpIn(String address) {
    return selected.get().filter(found -> found.repository().strip().equals(address.strip()));
  }

  private Optional<String> repositoryOfVariable() {
    return location
        .variable(REPOSITORY_VARIABLE)
        .filter(
            any ->
                request.repository() == AccessRequest.RepositoryNeed.REQUIRED
                    && !request.namesSettings());
  }

  private Optional<Selected> select() {
    Optional<String> name = request.cluster().or(() -> location.variable(CLUSTER_VARIABLE));
    boolean preferred =
        request.repository() == AccessRequest.RepositoryNeed.PREFERRED
            && name.isEmpty()
            && location.variable("ETCDCTL_ENDPOINTS").isEmpty();
    boolean needed = preferred || request.repository() == AccessRequest.RepositoryNeed.REQUIRED;
    // The variable stands in for a cluster that is not named, and never adds to one that is.
    boolean selects =
        request.namesSettings()
            || (name.isPresent() && !request.namesTarget())
            || (needed && location.find().isPresent());
    if (!selects || repositoryOfVariable().isPresent()) {
      return Optional.empty();
    }
    try {
      return Optional.of(read(request.file().orElseGet(location::require), name));
    } catch (LodestoneException e) {
      if (!preferred && !request.worksWithoutSettings()) {
        throw e;
      }
      notes.accept("warning: continuing without the settings: " + e.getMessage());
      return Optional.empty();
    }
  }

  private Selected read(Path file, Optional<String> name) {
    AgentVariables variables = AgentVariables.beside(file, location.environment());
    NamedCluster cluster = NamedCluster.read(file, name, variables.all());
    if (!request.namesSettings()) {
      notes.accept("using cluster " + cluster.name() + " of " + file);
    }
    return new Selected(cluster, cluster.repositoryAddress(), variables);
  }
}
