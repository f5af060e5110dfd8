package io.lodestone.backup.setup;

import io.lodestone.api.Consent;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Operation;
import io.lodestone.api.Plan;
import io.lodestone.api.RedactedAddresses;
import io.lodestone.api.Shortfall;
import io.lodestone.api.Target;
import io.lodestone.backup.config.AgentConfigFile;
import io.lodestone.backup.config.ClusterSettings;
import io.lodestone.backup.config.ClusterValues;
import io.lodestone.backup.files.FileKeeper;
import io.lodestone.backup.files.InstallationRecorder;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.ClusterAccess;
import io.lodestone.client.ClusterLogin;
import io.lodestone.client.EtcdConnection;
import io.lodestone.repository.files.FileSets;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.restore.access.AccessResolver;
import io.lodestone.restore.access.AgentVariables;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.find.InstallationFinder;
import io.lodestone.restore.machine.find.Platforms;
import io.lodestone.restore.machine.platform.MemberDescription;
import io.lodestone.restore.machine.platform.StartHook;
import io.lodestone.restore.machine.units.AgentUnit;
import io.lodestone.restore.machine.units.InstalledAgent;
import io.lodestone.restore.settings.AgentSettings;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.tls.SecretSource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Sets a cluster's machines up around a {@link BackupSetup}: the agent's service, automatic repair,
 * and the same on other machines. Checks what it can before the first backup. Immutable.
 *
 * @param settings the agent's file
 * @param cluster the cluster's name in that file
 * @param installation which member, if the machine has several
 * @param environment the variables that the repository needs; they may be secret
 * @param steps receives a sentence for each step
 */
public record MachineSetup(
    Machine machine,
    Path settings,
    String cluster,
    Optional<String> installation,
    boolean autoRepair,
    Map<String, String> environment,
    Consumer<String> steps) {

  /**
   * The machines that get the same agent.
   *
   * @param commands prepares them, and returns for each a command that serves {@link #receiver}
   *     there
   */
  public record OtherHosts(
      List<String> names, Operation.Action<Map<String, List<String>>> commands) {}

  /**
   * Finds the cluster to back up. Fails with a hint if this machine has no member that is
   * understood.
   */
  public LocalCluster findCluster() throws IOException, InterruptedException {
    InstallationFinder finder = new InstallationFinder(machine);
    MemberDescription member = finder.describeMain(installation);
    LocalCluster local = LocalCluster.described(machine, member.installation());
    steps.accept("found etcd, set up by " + local.kind());
    if (member.observed()) {
      steps.accept(
          "a wrapper starts it, so the agent's service is allowed to read other processes' variables (CAP_SYS_PTRACE)");
    }
    List<String> notKept =
        Platforms.of(member.installation()).notKept(machine, member.installation());
    if (!notKept.isEmpty()) {
      steps.accept(
          "its setup also uses, and the backup does not keep: " + String.join("; ", notKept));
    }
    List<MemberDescription> all = installation.isEmpty() ? finder.all() : List.of();
    all.stream()
        .map(MemberDescription::name)
        .filter(other -> !other.equals(member.name()))
        .forEach(
            other -> steps.accept("this backup is for " + member.name() + ", not for " + other));
    return local;
  }

  /**
   * What a setup has done.
   *
   * @param backup empty if only machines were added to existing settings
   * @param undone the steps that have failed without ending the setup
   */
  public record Done(Optional<BackupSetup.Result> backup, List<Shortfall> undone) {}

  /** Each step of a setup proves itself, and fails the setup or reports that it is undone. */
  private record Steps(List<Target> targets, Operation.Action<Done> work)
      implements Operation<Plan, Done> {
    @Override
    public Plan plan() {
      return new Plan.Simple(targets, List.of());
    }

    @Override
    public Done act(Plan plan, Consent consent) throws IOException, InterruptedException {
      return work.perform();
    }

    @Override
    public List<Shortfall> prove(Plan plan, Done done) {
      return Stream.concat(
              done.backup().stream().flatMap(backup -> backup.shortfalls().stream()),
              done.undone().stream())
          .toList();
    }
  }

  /**
   * Returns the operation that takes the first backup, writes the settings, and sets the machines
   * up. It replaces no cluster's settings and no key, and encrypts unless {@code backup} says
   * otherwise.
   *
   * @param service whether to start the agent here
   */
  public Operation<Plan, Done> creating(BackupSetup backup, boolean service, OtherHosts others) {
    Target repository = new Target.Backup(RedactedAddresses.text(backup.repository()));
    return new Steps(
        Stream.concat(Stream.of(repository), machines(others).stream()).toList(),
        () -> create(backup, service, others));
  }

  /**
   * Returns the operation that does what {@link #creating} has left undone after it wrote the
   * settings. It may be repeated.
   *
   * @param wanted must agree with the settings; empty to take them as they are
   * @param login its password, if it has one, replaces the saved one
   */
  public Operation<Plan, Done> finishing(
      Optional<BackupSetup> wanted, ClusterLogin login, boolean service, OtherHosts others) {
    return new Steps(
        machines(others),
        () -> {
          savePassword(login);
          return finish(wanted, service, others);
        });
  }

  /**
   * Returns the one that adds automatic repair to existing settings, or gives them to other
   * machines.
   */
  public Operation<Plan, Done> extending(ClusterLogin login, OtherHosts others) {
    return new Steps(
        machines(others),
        () -> {
          savePassword(login);
          return extend(others);
        });
  }

  /** Changes nothing unless the cluster accepts the password. */
  private void savePassword(ClusterLogin given) throws IOException {
    if (given.password().isEmpty()) {
      return;
    }
    Map<String, String> variables = agentVariables();
    ClusterAccess saved = AgentSettings.read(settings).cluster(Optional.of(cluster)).source();
    ClusterLogin login = given.or(saved.login());
    String password = given.password().get().open(variables).value();
    boolean isSameUser = login.user().equals(saved.login().user());
    Optional<SecretSource> place = saved.login().password().filter(any -> isSameUser);
    if (place.isPresent() && place.get().open(variables).value().equals(password)) {
      return;
    }
    if (!(place.orElse(null) instanceof SecretSource.InFile file)) {
      throw new InvalidConfigException(
          settings + " has no password-file for this user of cluster " + cluster,
          "change the login in that file, and run this without a password");
    }
    try (EtcdConnection connection =
        EtcdConnection.open(saved.withLogin(login).toClientOptions(variables))) {
      long unused = connection.revision();
    }
    SettingsEdit.write(file.file(), password);
    steps.accept("saved the new password in " + file.file());
  }

  private List<Target> machines(OtherHosts others) {
    return Stream.<Target>concat(
            Stream.of(new Target.LocalPath(settings)),
            others.names().stream().map(host -> new Target.Named("machine", host)))
        .toList();
  }

  private Done create(BackupSetup backup, boolean service, OtherHosts others)
      throws IOException, InterruptedException {
    Optional<StartHook> hook = check(backup.cluster(), service);
    Map<String, String> variables = Map.of();
    if (needsLogin(service)) {
      AgentLogin login = new AgentLogin(settings, environment, steps);
      login.findForNewSettings(backup.repository()).ifPresent(backup::withCredentials);
      login.findForKeyset(backup.keyset());
      variables = login.variables();
    }
    if (service || hasRunningAgent()) {
      backup.forService();
    }
    BackupSetup.Result result = backup.named(cluster).reportingTo(steps).run();
    return setUpMachines(result, hook, service, variables, others);
  }

  private Done finish(Optional<BackupSetup> wanted, boolean service, OtherHosts others)
      throws IOException, InterruptedException {
    Map<String, String> variables = Map.of();
    if (needsLogin(service)) {
      AgentLogin login = new AgentLogin(settings, environment, steps);
      AgentSettings.Cluster named = AgentSettings.read(settings).cluster(Optional.of(cluster));
      if (AccessResolver.ofService(agentVariables())
          .repository(named.repository())
          .credentials()
          .isEmpty()) {
        login.findForSettingsWithoutKeys(named.repository().address());
      }
      login.findForKeyset(named.keyset());
      variables = login.variables();
    }
    BackupSetup.Result result = EarlierSetup.read(settings, cluster, agentVariables());
    if (wanted.isPresent()) {
      wanted.get().requireDoneBy(result, environment);
    }
    return setUpMachines(
        result, check(result.settings().source(), service), service, variables, others);
  }

  /** Whether the agent's unit runs with these settings. A setup then makes it reload them. */
  public boolean hasRunningAgent() throws IOException, InterruptedException {
    return InstalledAgent.runningWith(machine, settings).isPresent();
  }

  private boolean needsLogin(boolean service) throws IOException, InterruptedException {
    return service || autoRepair || hasRunningAgent();
  }

  /** Whether the existing settings were written for a service on this machine. */
  public boolean isMadeForService() {
    return Files.exists(settings.resolveSibling(AgentUnit.ENVIRONMENT));
  }

  /** Fails with a hint if a unit could not be installed. Returns the repair's, if one is wanted. */
  private Optional<StartHook> check(ClientOptions source, boolean service)
      throws IOException, InterruptedException {
    Optional<StartHook> hook = autoRepair ? Optional.of(hookFor(source)) : Optional.empty();
    if (service) {
      agent().requireInstallable();
    }
    return hook;
  }

  private Done setUpMachines(
      BackupSetup.Result result,
      Optional<StartHook> hook,
      boolean service,
      Map<String, String> login,
      OtherHosts others)
      throws IOException, InterruptedException {
    try {
      boolean hasNewVariables = needsLogin(service) && saveVariables(login, result.keyset());
      if (hook.isPresent()) {
        record(result.settings().source());
      }
      Optional<InstalledAgent> running = InstalledAgent.runningWith(machine, settings);
      if (service) {
        new AgentService(agent()).start(result, hasNewVariables, steps);
      } else if (running.isPresent()) {
        new AgentService(agent()).reload(running.get(), result, hasNewVariables, steps);
      }
      List<Shortfall> undone = hook.isPresent() ? install(hook.get()) : List.of();
      hook.ifPresent(this::reportInstalled);
      startOn(others);
      return new Done(Optional.of(result), undone);
    } catch (LodestoneException e) {
      remindOfKeyset(result);
      throw e;
    }
  }

  /** Returns whether the file has changed. */
  private boolean saveVariables(Map<String, String> login, Optional<String> keyset)
      throws IOException {
    Path file = agent().environmentFile();
    List<String> saved = new ArrayList<>(ServiceEnvironment.add(file, login));
    saved.addAll(ServiceEnvironment.save(file, environment, keyset));
    if (!saved.isEmpty()) {
      steps.accept("saved " + String.join(", ", saved) + " in " + file);
    }
    return !saved.isEmpty();
  }

  private Done extend(OtherHosts others) throws IOException, InterruptedException {
    List<Shortfall> undone = List.of();
    if (autoRepair) {
      StartHook hook = prepareRepair();
      undone = install(hook);
      reportInstalled(hook);
    }
    startOn(others);
    return new Done(Optional.empty(), undone);
  }

  private StartHook prepareRepair() throws IOException, InterruptedException {
    ClientOptions source =
        ClusterValues.source(
            AgentSettings.read(settings).cluster(Optional.of(cluster)), agentVariables());
    StartHook hook = hookFor(source);
    record(source);
    return hook;
  }

  /** Returns this machine as one of the {@link OtherHosts}. */
  public AgentDelivery.Receiver receiver() {
    return new AgentUpdate(machine, installation, () -> autoRepair ? installRepair() : List.of());
  }

  /** The sending machine reports the repair, or this failure. */
  private StartHook installRepair() throws IOException, InterruptedException {
    StartHook hook = prepareRepair();
    List<Shortfall> undone = install(hook);
    if (!undone.isEmpty()) {
      throw new LodestoneException(undone.get(0).description(), undone.get(0).hint());
    }
    return hook;
  }

  /** Call this last, so that the reminder stands apart at the end. */
  public void remindOfKeyset(BackupSetup.Result result) {
    result
        .keyset()
        .ifPresent(
            keys -> {
              steps.accept("");
              steps.accept(
                  "IMPORTANT: copy "
                      + keys
                      + " off this machine now: you cannot restore without it");
            });
  }

  private AgentUnit agent() {
    return AgentUnit.of(machine, settings);
  }

  private Map<String, String> agentVariables() throws IOException {
    return AgentVariables.beside(settings, environment).applyToProcess();
  }

  private StartHook hookFor(ClientOptions source) throws IOException, InterruptedException {
    return RepairService.hookFor(agent(), installation, source);
  }

  /** A repair runs while etcd is down, so it needs the record even if no files are kept. */
  private void record(ClientOptions source) {
    new InstallationRecorder(machine, source, Clock.systemUTC()).update();
  }

  private List<Shortfall> install(StartHook hook) throws IOException, InterruptedException {
    RepairService.install(hook, cluster, environment);
    return keepFiles();
  }

  private void reportInstalled(StartHook hook) {
    steps.accept("installed " + hook.name() + ", which runs " + hook.occasion());
  }

  /**
   * The backup must know of the repair at once, or a replaced machine would come back without it.
   */
  private List<Shortfall> keepFiles() {
    try {
      for (ClusterSettings one :
          new AgentConfigFile(settings, agentVariables()).read().clusters()) {
        if (one.name().equals(cluster) && one.files().known()) {
          try (ObjectStore store = one.repository().open()) {
            new FileKeeper(
                    machine.root(),
                    one.files(),
                    one.source().endpoints(),
                    machine.hostName(),
                    Clock.systemUTC())
                .keep(new FileSets(store, one.repository().cipher()));
          }
        }
      }
      return List.of();
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      return List.of(
          new Shortfall(
              "the repair is installed, but the backup does not know of it: " + FailureText.of(e),
              "remove that cause, and run this again; a running agent also keeps trying"));
    }
  }

  private void startOn(OtherHosts others) throws IOException, InterruptedException {
    if (others.names().isEmpty()) {
      return;
    }
    LocalAgent own = new LocalAgent(machine, settings, environment);
    String repair = autoRepair ? ", and installed automatic repair" : "";
    AgentDelivery.send(own, others.commands().perform(), steps)
        .forEach(
            (host, started) ->
                steps.accept(
                    host + (started ? ": started " : ": checked ") + AgentUnit.UNIT + repair));
  }

  @Override
  public String toString() {
    return cluster + " in " + settings;
  }
}
