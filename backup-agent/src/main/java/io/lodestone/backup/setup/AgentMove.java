package io.lodestone.backup.setup;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.lodestone.api.LodestoneException;
import io.lodestone.backup.config.ClusterValues;
import io.lodestone.backup.config.SettingsWriter;
import io.lodestone.client.ClusterAccess;
import io.lodestone.json.JsonMappers;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.units.AgentUnit;
import io.lodestone.restore.machine.units.InstalledAgent;
import io.lodestone.restore.settings.AgentSettings;
import io.lodestone.revisions.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Changes this machine's backup agent while a migration moves a cluster to new machines. Every
 * method may be repeated after a crash. Immutable.
 *
 * <p>{@code members} are the client URLs of all old and new members. They select the cluster's
 * entries in the settings, of which there may be several. Without such an entry, nothing is
 * changed.
 */
@NullMarked
public final class AgentMove {
  private final Machine machine;

  /** How one entry of the settings reaches the cluster. A path is empty if it is not set. */
  private record Source(String cluster, List<String> endpoints, String cert, String key) {
    static Source of(AgentSettings.Cluster cluster) {
      return new Source(
          cluster.name(),
          cluster.endpoints(),
          cluster.source().tls().certificateFile().map(Path::toString).orElse(""),
          cluster.source().tls().keyFile().map(Path::toString).orElse(""));
    }

    ClusterAccess applyTo(ClusterAccess old) {
      return old.withEndpoints(endpoints).withTls(old.tls().withCertificate(file(cert), file(key)));
    }

    private static Optional<Path> file(String path) {
      return path.isEmpty() ? Optional.empty() : Optional.of(Path.of(path));
    }
  }

  public AgentMove(Machine machine) {
    this.machine = machine;
  }

  /**
   * Returns whether this machine's agent unit backs the cluster up, or did until {@link #retire}.
   */
  public boolean backsUp(List<String> members) throws IOException, InterruptedException {
    return !entries(members).isEmpty();
  }

  /** Returns the names of the agent's other clusters, which no migration of this one moves. */
  public List<String> otherClusters(List<String> members) throws IOException, InterruptedException {
    List<String> moved = entries(members).stream().map(AgentSettings.Cluster::name).toList();
    return clusters().stream()
        .map(AgentSettings.Cluster::name)
        .filter(name -> !moved.contains(name))
        .toList();
  }

  /** Returns what {@link #install} needs. It has secrets, so it must not be logged or journaled. */
  public String export(List<String> members) throws IOException, InterruptedException {
    List<String> names = requireEntries(members);
    return JsonMappers.plain().writeValueAsString(AgentBundle.of(agent(), names));
  }

  /**
   * Returns why {@link #install} would fail here, and what to do. Needs no member, and changes
   * nothing.
   */
  public Optional<String> obstacleToInstall(String bundle)
      throws IOException, InterruptedException {
    try {
      new AgentInstall(machine).requirePossible(parse(bundle, AgentBundle.class));
      return Optional.empty();
    } catch (LodestoneException e) {
      return Optional.of(e.getMessage() + "; " + e.hint());
    }
  }

  /** Returns what {@link #install} would not carry over, each with what to do about it. */
  public Map<String, String> leftOut(String bundle) {
    return parse(bundle, AgentBundle.class).leftOutOn(machine);
  }

  /** Starts an agent beside the running member, and waits until its files are kept. */
  public void install(String bundle, List<String> endpoints)
      throws IOException, InterruptedException {
    new AgentInstall(machine).install(parse(bundle, AgentBundle.class), endpoints);
  }

  /**
   * Undoes as much of {@link #install} as was done. Another agent takes over at once if this one
   * still reaches the cluster.
   */
  public void uninstall() throws IOException, InterruptedException {
    new AgentInstall(machine).undo();
  }

  /** Returns what {@link #repoint} changes, without secrets. */
  public String sourceSettings(List<String> members) throws IOException, InterruptedException {
    return JsonMappers.plain()
        .writeValueAsString(entries(members).stream().map(Source::of).toList());
  }

  /**
   * Gives the running agent other endpoints. Changes nothing unless the cluster answers there.
   *
   * @param certificateFile empty to keep the present one, as for {@code keyFile}
   */
  public void repoint(
      List<String> members,
      List<String> endpoints,
      Optional<String> certificateFile,
      Optional<String> keyFile)
      throws IOException, InterruptedException {
    List<Source> sources =
        entries(members).stream()
            .map(Source::of)
            .map(
                old ->
                    new Source(
                        old.cluster(),
                        endpoints,
                        certificateFile.orElse(old.cert()),
                        keyFile.orElse(old.key())))
            .toList();
    if (!sources.isEmpty()) {
      edit(agent(), sources, LocalAgent::requireReachable);
    }
  }

  /** Undoes {@link #repoint} and {@link #retire}. The old members need not run yet. */
  public void restoreSource(List<String> members, String sourceSettings)
      throws IOException, InterruptedException {
    List<String> names = entries(members).stream().map(AgentSettings.Cluster::name).toList();
    if (names.isEmpty()) {
      return;
    }
    InstalledAgent agent = agent();
    edit(
        agent,
        Stream.of(parse(sourceSettings, Source[].class))
            .filter(source -> names.contains(source.cluster()))
            .toList(),
        (cluster, variables) -> {});
    resumeIfRetired(agent);
  }

  private static void resumeIfRetired(InstalledAgent agent)
      throws IOException, InterruptedException {
    if (Files.exists(retirement(agent))) {
      agent.enableAndStart();
      Files.delete(retirement(agent));
    }
  }

  /**
   * Returns the entries that {@link #follow} changes: those of the whole cluster without {@code
   * moves-to}.
   */
  public List<String> entriesToFollow(List<String> members)
      throws IOException, InterruptedException {
    return entries(members).stream()
        .filter(
            cluster ->
                ClusterValues.prefix(cluster).isEmpty() && cluster.identityAfterMove().isEmpty())
        .map(AgentSettings.Cluster::name)
        .toList();
  }

  /** Lets the agent follow the cutover to a new cluster, and a rollback, by itself. */
  public void follow(List<String> members, List<String> endpoints)
      throws IOException, InterruptedException {
    setMovesTo(entriesToFollow(members), endpoints);
  }

  /**
   * Records in the repository which cluster is in use, if the other is fenced. The agent does so
   * only after the first write.
   */
  public void recordMove(List<String> members) throws IOException, InterruptedException {
    for (AgentSettings.Cluster cluster : entries(members)) {
      if (cluster.identityAfterMove().isPresent()) {
        BackupWait.MOVE.run(agent(), cluster.name(), Duration.ZERO);
      }
    }
  }

  /** Undoes {@link #follow} for these entries, and {@link #retire}. */
  public void stopFollowing(List<String> members, List<String> names)
      throws IOException, InterruptedException {
    recordMove(members);
    setMovesTo(names, List.of());
    resumeIfRetired(agent());
  }

  private void setMovesTo(List<String> names, List<String> endpoints)
      throws IOException, InterruptedException {
    SettingsWriter settings = SettingsWriter.of(agent().settings());
    for (String name : names) {
      settings = settings.withMovesTo(name, endpoints);
    }
    replaceSettings(agent(), settings.text(), names, (cluster, variables) -> {});
  }

  /** Disables the agent unless it has other clusters. Its settings and keyset stay. */
  public void retire(List<String> members) throws IOException, InterruptedException {
    if (!backsUp(members)) {
      return;
    }
    new AgentInstall(machine).forget();
    if (otherClusters(members).isEmpty()) {
      DurableFiles.replace(retirement(agent()), "");
      agent().disableAndStop();
    }
  }

  /**
   * Fails with a hint unless an agent on any machine backs up the cluster's current revision in
   * time.
   */
  public void awaitBackup(List<String> members, Duration timeout)
      throws IOException, InterruptedException {
    for (String name : requireEntries(members)) {
      BackupWait.REVISION.run(agent(), name, timeout);
    }
  }

  private InstalledAgent agent() throws IOException {
    return InstalledAgent.find(machine).orElseThrow();
  }

  /** This file tells an agent that a migration has disabled from one that the user has. */
  private static Path retirement(InstalledAgent agent) {
    return agent.settings().resolveSibling(".retired-by-migration");
  }

  /** Returns none unless the agent is in use, or was until {@link #retire}. */
  private List<AgentSettings.Cluster> clusters() throws IOException, InterruptedException {
    Optional<InstalledAgent> agent =
        InstalledAgent.find(machine).filter(one -> Files.exists(one.settings()));
    return agent.isPresent() && (Files.exists(retirement(agent.get())) || agent.get().isInUse())
        ? AgentSettings.read(agent.get().settings()).clusters()
        : List.of();
  }

  private List<AgentSettings.Cluster> entries(List<String> members)
      throws IOException, InterruptedException {
    List<AgentSettings.Cluster> all = clusters();
    Map<String, String> variables = all.isEmpty() ? Map.of() : ServiceEnvironment.of(agent());
    return all.stream().filter(one -> MemberUrls.of(members).matches(one, variables)).toList();
  }

  private List<String> requireEntries(List<String> members)
      throws IOException, InterruptedException {
    List<String> names = entries(members).stream().map(AgentSettings.Cluster::name).toList();
    if (names.isEmpty()) {
      throw new LodestoneException(
          "no agent on " + machine.hostName() + " backs up this cluster",
          "check its settings, and enable " + AgentUnit.UNIT + " there");
    }
    return names;
  }

  private static void edit(
      InstalledAgent agent,
      List<Source> sources,
      BiConsumer<AgentSettings.Cluster, Map<String, String>> check)
      throws IOException, InterruptedException {
    SettingsWriter settings = SettingsWriter.of(agent.settings());
    for (Source source : sources) {
      settings = settings.withSource(source.cluster(), source::applyTo);
    }
    replaceSettings(agent, settings.text(), sources.stream().map(Source::cluster).toList(), check);
  }

  /** Changes nothing unless these clusters of the new settings pass the check. */
  private static void replaceSettings(
      InstalledAgent agent,
      String text,
      List<String> names,
      BiConsumer<AgentSettings.Cluster, Map<String, String>> check)
      throws IOException, InterruptedException {
    try (SettingsEdit edit = SettingsEdit.of(agent.settings(), text)) {
      for (String name : names) {
        check.accept(
            AgentSettings.read(edit.untried()).cluster(Optional.of(name)),
            ServiceEnvironment.of(agent));
      }
      edit.replace();
    }
    agent.reload();
  }

  private static <T> T parse(String json, Class<T> type) {
    try {
      return JsonMappers.plain().readValue(json, type);
    } catch (JsonProcessingException e) {
      // The parser's message may quote a secret.
      throw new LodestoneException(
          "the backup agent's exported settings cannot be read",
          "use the same version of Lodestone on all machines");
    }
  }
}
