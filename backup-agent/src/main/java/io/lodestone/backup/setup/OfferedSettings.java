package io.lodestone.backup.setup;

import io.lodestone.backup.config.ClusterSettings;
import io.lodestone.backup.config.ClusterValues;
import io.lodestone.backup.config.SettingsWriter;
import io.lodestone.client.ClusterAccess;
import io.lodestone.client.Endpoint;
import io.lodestone.repository.keys.Keysets;
import io.lodestone.restore.access.AgentVariables;
import io.lodestone.restore.access.LocalAddresses;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.controlplane.StaticPod;
import io.lodestone.restore.machine.find.InstallationFinder;
import io.lodestone.restore.machine.kept.AgentFiles;
import io.lodestone.restore.settings.AgentSettings;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.PrivateFiles;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.settings.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Another machine's settings, adapted to this one and tried here. It has secrets. Immutable.
 *
 * @param files the content of the settings and of their secrets, in the order in which to write
 *     them
 */
record OfferedSettings(Path settings, Map<Path, String> files, AgentDelivery.Trial trial) {
  private static final StaticPod API_SERVER = new StaticPod("kube-apiserver", List.of(), true);

  private static final List<Function<ClusterAccess.Tls, Optional<Path>>> TLS_FILES =
      List.of(
          ClusterAccess.Tls::caFile,
          ClusterAccess.Tls::certificateFile,
          ClusterAccess.Tls::keyFile);

  /**
   * Tries a bundle in a scratch folder. Fails with a hint if an agent could not work with it, or if
   * it would cost this machine a cluster or a key.
   */
  static OfferedSettings tryOut(
      Machine machine, Optional<String> installation, AgentDelivery.Bundle bundle)
      throws IOException, InterruptedException {
    Path settings = machine.resolve(bundle.path());
    SettingsWriter text =
        withOwnListen(
            withOwnCertificates(
                new AgentSettings(settings, bundle.settings()), machine, installation));
    requireNoLostCluster(text.settings());
    Map<Path, String> files = new LinkedHashMap<>();
    bundle
        .beside()
        .forEach(
            (name, content) ->
                files.put(settings.resolveSibling(Path.of(name).getFileName()), content));

    Path scratch = settings.resolveSibling(".untried");
    try {
      LocalAgent tried = new LocalAgent(machine, copyTo(scratch, text, files), System.getenv());
      requireNoLostKey(text.settings(), tried);
      tried.requireUsable();
      List<ClusterSettings> clusters = tried.clusters();
      files.put(settings, withPresentEndpoints(text, clusters).text());
      return new OfferedSettings(settings, files, AgentDelivery.Trial.of(clusters));
    } finally {
      DurableFiles.deleteTree(scratch);
    }
  }

  /** Returns the copy of the settings, which names the copies of their secrets. */
  private static Path copyTo(Path scratch, SettingsWriter settings, Map<Path, String> secrets)
      throws IOException {
    DurableFiles.deleteTree(scratch);
    PrivateFiles.createDirectories(scratch);
    SettingsWriter moved = settings;
    for (Map.Entry<Path, String> secret : secrets.entrySet()) {
      Path copy = scratch.resolve(secret.getKey().getFileName());
      SettingsEdit.write(copy, secret.getValue());
      moved = moved.withPath(secret.getKey(), copy);
    }
    Path copy = scratch.resolve(settings.settings().file().getFileName());
    SettingsEdit.write(copy, moved.text());
    return copy;
  }

  static Optional<String> textOf(Path file) throws IOException {
    return Files.exists(file) ? Optional.of(TextFile.read(file)) : Optional.empty();
  }

  /** Two clusters may both have the default name, so an address must agree too. */
  private static void requireNoLostCluster(AgentSettings offered) throws IOException {
    Path file = offered.file();
    for (AgentSettings.Cluster own : AgentFiles.clustersIn(file, textOf(file).orElse(""))) {
      if (offered.clusters().stream().noneMatch(other -> isSame(own, other))) {
        throw new InvalidConfigException(
            file + " has the cluster " + own.name() + ", which the new settings would drop",
            "add it to the new settings, or else remove it from that file");
      }
    }
  }

  private static boolean isSame(AgentSettings.Cluster own, AgentSettings.Cluster other) {
    return own.name().equals(other.name())
        && (own.repository().address().equals(other.repository().address())
            || !Collections.disjoint(own.endpoints(), other.endpoints()));
  }

  /** This machine may have the only copy of a key, as after a rotation there. */
  private static void requireNoLostKey(AgentSettings offered, LocalAgent tried) throws IOException {
    Map<String, String> own = AgentVariables.beside(offered.file(), Map.of()).all();
    Map<String, String> variables = tried.variables();
    for (AgentSettings.Cluster cluster : AgentSettings.read(tried.settings()).clusters()) {
      Optional<String> address = offered.cluster(Optional.of(cluster.name())).keyset();
      if (address.isPresent()
          && !ServiceEnvironment.keysetText(address.get(), own).isBlank()
          && !Keysets.open(cluster.keyset().orElseThrow(), variables::get)
              .keyIds()
              .containsAll(
                  Keysets.open(address.get(), name -> own.getOrDefault(name, variables.get(name)))
                      .keyIds())) {
        throw new InvalidConfigException(
            address.get() + " has a key that the new keyset lacks",
            "run this on the machine that has all keys, or move that keyset to a safe place");
      }
    }
  }

  /** An address of the sender's machine cannot replace one of this machine. */
  private static SettingsWriter withOwnListen(SettingsWriter offered) {
    Path file = offered.settings().file();
    return offered.withListen(
        address ->
            Files.notExists(file) || LocalAddresses.include(address.replaceFirst(":\\d+$", ""))
                ? address
                : SettingsWriter.of(file).listen().orElse(address));
  }

  /** Some installers name each member's certificate after its machine. */
  private static SettingsWriter withOwnCertificates(
      AgentSettings settings, Machine machine, Optional<String> installation)
      throws IOException, InterruptedException {
    SettingsWriter text = new SettingsWriter(settings);
    for (AgentSettings.Cluster cluster : settings.clusters()) {
      InstallationFinder finder = new InstallationFinder(machine).forCluster(cluster.endpoints());
      for (Function<ClusterAccess.Tls, Optional<Path>> file : TLS_FILES) {
        Optional<Path> absent =
            file.apply(cluster.source().tls())
                .filter(
                    path ->
                        machine.find(path.toString()).isEmpty()
                            && !path.startsWith(DurableFiles.parent(settings.file())));
        if (absent.isPresent()) {
          Optional<Path> own = file.apply(ownFiles(machine, finder, installation));
          text = text.withPath(absent.get(), own.orElse(absent.get()));
        }
      }
      if (ClusterValues.etcdBinary(cluster).filter(Files::notExists).isPresent()
          && usesExternalEtcd(machine, finder, installation)) {
        text = text.withEtcdBinary(cluster.name(), Optional.empty());
      }
    }
    return text;
  }

  /** A control plane without a member has the files with which its API server reaches etcd. */
  private static ClusterAccess.Tls ownFiles(
      Machine machine, InstallationFinder finder, Optional<String> installation)
      throws IOException, InterruptedException {
    if (!usesExternalEtcd(machine, finder, installation)) {
      return ClusterAccess.Tls.of(
          LocalCluster.of(machine, finder.describe(installation)).member().tls());
    }
    List<String> command = API_SERVER.command(machine);
    Function<String, Optional<Path>> file =
        flag ->
            command.stream()
                .filter(word -> word.startsWith(flag))
                .map(word -> machine.resolve(word.substring(flag.length())))
                .findFirst();
    return ClusterAccess.Tls.of(
        file.apply("--etcd-cafile="),
        file.apply("--etcd-certfile="),
        file.apply("--etcd-keyfile="));
  }

  private static boolean usesExternalEtcd(
      Machine machine, InstallationFinder finder, Optional<String> installation)
      throws IOException, InterruptedException {
    return !API_SERVER.command(machine).isEmpty()
        && !finder.findMemberOrControlPlane(installation).hasMember();
  }

  /** Members may have come and gone since the sender's settings were written. */
  private static SettingsWriter withPresentEndpoints(
      SettingsWriter settings, List<ClusterSettings> clusters) {
    SettingsWriter text = settings;
    for (ClusterSettings cluster : clusters) {
      List<Endpoint> present = new PresentEndpoints(cluster.source()).find();
      if (!Set.copyOf(present).equals(Set.copyOf(cluster.source().endpoints()))) {
        List<String> urls = present.stream().map(Endpoint::toString).toList();
        text = text.withSource(cluster.name(), old -> old.withEndpoints(urls));
      }
    }
    return text;
  }

  @Override
  public String toString() {
    return settings.toString();
  }
}
