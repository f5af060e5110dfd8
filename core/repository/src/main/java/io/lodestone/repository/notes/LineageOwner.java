package io.lodestone.repository.notes;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Whose backup a lineage is. Immutable.
 *
 * @param aliases the descriptions under which agents know the one cluster, the newest first; empty
 *     if nothing was recorded
 * @param refused other clusters with the same id whose agents have tried to use the lineage
 */
@NullMarked
public record LineageOwner(List<ConfiguredCluster> aliases, List<ConfiguredCluster> refused) {
  /** How well a description fits the owner, the worst first. */
  public enum Fit {
    FOREIGN,
    UNKNOWN,
    ENDPOINT,
    NAME,
    NAME_AND_ENDPOINT
  }

  public LineageOwner {
    aliases = List.copyOf(aliases);
    refused = List.copyOf(refused);
  }

  /** The newest name of the cluster. */
  public Optional<String> name() {
    return aliases.stream().flatMap(alias -> alias.name().stream()).findFirst();
  }

  public String describe() {
    return aliases.stream()
        .filter(alias -> alias.name().equals(name()))
        .findFirst()
        .map(ConfiguredCluster::describe)
        .orElse("an unnamed cluster");
  }

  /** Whether the record alone shows that this cluster is the owner. */
  public boolean recognizes(ConfiguredCluster cluster) {
    return aliases.stream().anyMatch(cluster::matches)
        && !hasRefused(cluster)
        && !hasOtherNameThan(cluster);
  }

  /** Two clusters can have equal settings in separate networks. Then only their hosts differ. */
  public boolean hasRefused(ConfiguredCluster cluster) {
    boolean alsoOwner = aliases.stream().anyMatch(cluster::matches);
    return refused.stream().anyMatch(one -> alsoOwner ? one.equals(cluster) : one.matches(cluster));
  }

  public boolean hasOtherNameThan(ConfiguredCluster cluster) {
    return aliases.stream().anyMatch(cluster::hasOtherNameThan)
        && aliases.stream().noneMatch(cluster::hasNameOf);
  }

  /** Whether both are named, and have neither a name nor an endpoint in common. */
  public boolean isOtherClusterThan(LineageOwner other) {
    return other.name().isPresent()
        && other.aliases.stream()
            .filter(alias -> alias.name().isPresent())
            .allMatch(alias -> fit(alias) == Fit.FOREIGN);
  }

  public Fit fit(ConfiguredCluster cluster) {
    if (hasRefused(cluster)) {
      return Fit.FOREIGN;
    }
    if (aliases.stream().anyMatch(cluster::hasNameOf)) {
      return recognizes(cluster) ? Fit.NAME_AND_ENDPOINT : Fit.NAME;
    }
    if (aliases.stream().anyMatch(cluster::sharesEndpointWith)) {
      return Fit.ENDPOINT;
    }
    return hasOtherNameThan(cluster) ? Fit.FOREIGN : Fit.UNKNOWN;
  }
}
