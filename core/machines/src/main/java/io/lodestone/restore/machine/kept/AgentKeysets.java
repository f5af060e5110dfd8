package io.lodestone.restore.machine.kept;

import io.lodestone.repository.files.KeptFile;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.units.AgentUnit;
import io.lodestone.restore.settings.AgentSettings;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The keysets that the kept settings of an agent name. No backup keeps those. Immutable. */
@NullMarked
public final class AgentKeysets {
  private final List<KeptFile> files;
  private final List<AgentSettings.Cluster> clusters;
  private final Map<String, String> addressByCluster = new LinkedHashMap<>();

  public AgentKeysets(List<KeptFile> files) {
    this.files = files;
    String settings = AgentFiles.settingsIn(files).map(KeptFile::text).orElse("");
    this.clusters = AgentFiles.clustersIn(Path.of(AgentUnit.SETTINGS), settings);
    for (AgentSettings.Cluster cluster : clusters) {
      addressOf(cluster).ifPresent(address -> addressByCluster.put(cluster.name(), address));
    }
  }

  private static Optional<String> addressOf(AgentSettings.Cluster cluster) {
    try {
      return cluster
          .keyset()
          .map(address -> address.replaceFirst("^file:", ""))
          .map(
              address ->
                  address.startsWith("/") ? Path.of(address).normalize().toString() : address);
    } catch (InvalidConfigException e) {
      return Optional.empty(); // The agent reports the mistake, which must not stop a recovery.
    }
  }

  /** Whether the clusters have more than one keyset. */
  public boolean areSeveral() {
    return Set.copyOf(addressByCluster.values()).size() > 1;
  }

  /**
   * Returns the files with a keyset added where the recovered cluster expects it, if that is beside
   * the settings. Never guesses, since another cluster would then be encrypted with it.
   *
   * @param names those under which the recovered cluster is known; needed if {@link #areSeveral}
   */
  public List<KeptFile> install(Path keyset, Collection<String> names) throws IOException {
    Set<String> places =
        addressByCluster.entrySet().stream()
            .filter(cluster -> !areSeveral() || names.contains(cluster.getKey()))
            .map(Map.Entry::getValue)
            .collect(Collectors.toSet());
    if (places.size() != 1 || !places.stream().allMatch(AgentFiles::includes)) {
      return files;
    }
    String path = places.iterator().next();
    KeptFile settings = AgentFiles.settingsIn(files).orElseThrow();
    KeptFile added =
        new KeptFile(
            path,
            settings.owner(),
            settings.group(),
            0600,
            Optional.of(Base64.getEncoder().encodeToString(Files.readAllBytes(keyset))));
    return Stream.concat(files.stream().filter(file -> !file.path().equals(path)), Stream.of(added))
        .toList();
  }

  /**
   * Returns the clusters whose keyset or secrets are neither among the files nor on the machine.
   */
  public List<Shortfall> missingOn(Machine machine) {
    List<Shortfall> found = new ArrayList<>();
    for (AgentSettings.Cluster cluster : clusters) {
      List<String> missing =
          Stream.concat(addressOf(cluster).stream(), AgentFiles.namedBy(cluster).stream())
              .filter(path -> path.startsWith("/") && machine.find(path).isEmpty())
              .filter(path -> files.stream().noneMatch(file -> file.path().equals(path)))
              .distinct()
              .toList();
      if (!missing.isEmpty()) {
        found.add(
            new Shortfall(
                "the agent on "
                    + machine.hostName()
                    + " cannot back up cluster "
                    + cluster.name()
                    + " without "
                    + String.join(", ", missing),
                "keep a copy off the machine",
                "it begins once they are there: that cluster's own recovery brings back what its backup keeps, and you can copy the rest"));
      }
    }
    return found;
  }
}
