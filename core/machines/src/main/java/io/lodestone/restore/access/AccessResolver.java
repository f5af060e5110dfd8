package io.lodestone.restore.access;

import com.google.common.base.Suppliers;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.ClusterAccess;
import io.lodestone.client.ClusterLogin;
import io.lodestone.client.Credentials;
import io.lodestone.client.Endpoint;
import io.lodestone.repository.storage.RepositoryReference;
import io.lodestone.restore.access.RepositoryRequest.Need;
import io.lodestone.restore.machine.kept.AgentFiles;
import io.lodestone.restore.machine.units.AgentUnit;
import io.lodestone.restore.settings.AgentSettings;
import io.lodestone.tls.SecretSource;
import java.io.IOException;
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
 * Completes what a command or a service was told about its cluster and its repository. Each value
 * comes from the first of these sources that has it:
 *
 * <ol>
 *   <li>The command's options. For the agent, the console and the operator, their own settings,
 *       after which nothing else is asked.
 *   <li>The selected cluster of the agent's settings. A command selects one by naming it, by {@code
 *       LODESTONE_CLUSTER}, or by lacking a repository that it needs.
 *   <li>Variables, such as etcdctl's.
 *   <li>The certificates and the login that the settings have for the same endpoints.
 *   <li>In a recovery, each machine's own settings, and then its kept ones.
 * </ol>
 *
 * <p>Settings are read when a value is first asked for. Thread-safe.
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

  private record Selected(
      AgentSettings.Cluster cluster, RepositoryReference repository, AgentVariables variables) {}

  /** The files of a machine, or those that were kept of it. */
  public interface Texts {
    Optional<String> of(String path) throws IOException;
  }

  /**
   * @param notes receives warnings, and says which settings are used unless the command names them
   */
  public AccessResolver(SettingsLocation location, AccessRequest request, Consumer<String> notes) {
    this.location = location;
    this.request = request;
    this.notes = notes;
  }

  /** Returns the resolver of a service, whose own settings say everything. */
  public static AccessResolver ofService(Map<String, String> environment) {
    return new AccessResolver(
        SettingsLocation.of(environment),
        AccessRequest.selectingNothing(RepositoryRequest.NONE),
        note -> {});
  }

  /** Returns the selected cluster. */
  public Optional<AgentSettings.Cluster> cluster() {
    return selected.get().map(Selected::cluster);
  }

  /** Whether the selected cluster applies, which it does not if the endpoints mean another. */
  public boolean appliesTo(ClusterAccess given) {
    return given.endpoints().isEmpty() || request.namesSettings();
  }

  /**
   * Returns the command's repository. If it is the selected cluster's, this process gets the
   * agent's variables, such as its proxy. They must not change the meaning of another address.
   */
  public Optional<ResolvedRepository> repository() {
    Optional<String> address = request.repository().address();
    if (!request.needs(Need.NONE)) {
      address =
          address
              .or(this::repositoryOfVariable)
              .or(() -> selected.get().map(found -> found.repository().address()));
      address.flatMap(this::backedUpIn).ifPresent(found -> found.variables().applyToProcess());
    }
    return address.map(this::repositoryAt);
  }

  /** Returns a repository with the selected cluster's keys, if that is backed up there. */
  public ResolvedRepository repositoryAt(String address) {
    return backedUpIn(address)
        .map(
            found ->
                new ResolvedRepository(
                    found.repository(), found.variables().all(), Optional.of(found.cluster())))
        .orElseGet(() -> ResolvedRepository.at(address));
  }

  /** Returns the repository that a service's own settings describe. */
  public ResolvedRepository repository(RepositoryReference own) {
    return new ResolvedRepository(own, environment(), Optional.empty());
  }

  /** Returns the address of the keyset; empty if it is left to {@code LODESTONE_KEYSET}. */
  public Optional<String> keyset(Optional<String> given) {
    return request.needs(Need.NONE)
        ? given
        : given.or(() -> selected.get().flatMap(found -> found.repository().keyset()));
  }

  /**
   * Reads the password of a cluster that a service's own settings describe.
   *
   * @param inherited supplies what they leave out
   */
  public ClientOptions connection(ClusterAccess own, ClusterAccess inherited) {
    return inheriting(own, inherited).toClientOptions(environment());
  }

  /** A cluster with a CA of its own inherits nothing about how its servers are verified. */
  private static ClusterAccess inheriting(ClusterAccess own, ClusterAccess other) {
    return own.or(
        own.tls().caFile().isPresent() ? other.withTls(other.tls().onlyCertificate()) : other);
  }

  /** Applies the first two sources. */
  public ClusterAccess named(ClusterAccess given) {
    return (appliesTo(given) ? selected.get() : Optional.<Selected>empty())
        .map(found -> given.or(withPassword(found.cluster().source(), found.variables().all())))
        .orElse(given);
  }

  /**
   * Applies the first four sources. If none names endpoints, the settings for port 2379 of this
   * machine apply, if there are any.
   *
   * @param variables adds what the variables say
   */
  public ClusterAccess resolve(ClusterAccess given, UnaryOperator<ClusterAccess> variables) {
    return withSavedLogin(variables.apply(named(given)));
  }

  /**
   * Applies the fourth source for a member that was found on this machine, and then its own files.
   */
  public ClusterAccess forLocalMember(ClusterAccess given, ClientOptions member) {
    int port = member.endpoints().get(0).port();
    ClusterAccess found = ClusterAccess.of(member);
    return withSaved(given, saved -> onThisMachine(saved, port).isPresent())
        .withEndpoints(found.endpoints())
        .or(found);
  }

  /**
   * Applies the last source: the agent's settings among a machine's files. Reads the password from
   * there too.
   *
   * @param isSameCluster chooses if the settings have several clusters
   */
  public static Optional<ClusterAccess> savedIn(Texts files, Predicate<ClusterAccess> isSameCluster)
      throws IOException {
    Path settings = Path.of(AgentUnit.SETTINGS);
    List<AgentSettings.Cluster> clusters =
        AgentFiles.clustersIn(settings, files.of(AgentUnit.SETTINGS).orElse(""));
    Optional<ClusterAccess> saved =
        clusters.stream()
            .map(AgentSettings.Cluster::source)
            .filter(access -> clusters.size() == 1 || isSameCluster.test(access))
            .findFirst();
    if (saved.isEmpty()) {
      return saved;
    }
    ClusterLogin login = saved.get().login();
    if (login.password().orElse(null) instanceof SecretSource.InFile named) {
      Optional<SecretSource> password =
          files
              .of(named.file().toString())
              .flatMap(text -> text.lines().findFirst())
              .map(line -> new SecretSource.Known(line, named.origin()));
      return Optional.of(
          saved.get().withLogin(new ClusterLogin(login.user(), login.userOrigin(), password)));
    }
    String variables =
        files.of(settings.resolveSibling(AgentUnit.ENVIRONMENT).toString()).orElse("");
    return Optional.of(withPassword(saved.get(), AgentVariables.parse(variables)));
  }

  /** Returns the variables with which to read the secrets of the selected cluster. */
  public Map<String, String> agentVariables() {
    return selected.get().map(found -> found.variables().all()).orElseGet(this::environment);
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
              ? withPassword(saved, AgentVariables.beside(file.get(), environment()).all()).login()
              : ClusterLogin.NONE;
      return inheriting(
          access.withSchemes(),
          new ClusterAccess(saved.endpoints(), saved.tls(), readable(login), Optional.empty()));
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
  private static ClusterAccess withPassword(ClusterAccess saved, Map<String, String> variables) {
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
                                secret.open(variables).value(), secret.origin())
                            : secret)));
  }

  private Optional<Selected> backedUpIn(String address) {
    return selected
        .get()
        .filter(found -> found.repository().address().strip().equals(address.strip()));
  }

  private Optional<String> repositoryOfVariable() {
    return location
        .variable(REPOSITORY_VARIABLE)
        .filter(any -> request.needs(Need.REQUIRED) && !request.namesSettings());
  }

  private Optional<Selected> select() {
    Optional<String> name = request.cluster().or(() -> location.variable(CLUSTER_VARIABLE));
    boolean preferred =
        request.needs(Need.PREFERRED)
            && name.isEmpty()
            && location.variable("ETCDCTL_ENDPOINTS").isEmpty();
    boolean needed = preferred || request.needs(Need.REQUIRED);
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
    AgentSettings.Cluster cluster = AgentSettings.read(file).cluster(name);
    if (!request.namesSettings()) {
      notes.accept("using cluster " + cluster.name() + " of " + file);
    }
    return new Selected(cluster, cluster.repository(), variables);
  }
}
