package io.lodestone.repository.notes;

import com.google.common.base.Splitter;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.chain.LineageObjectNames;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Stores the {@link LineageOwner} of lineages. Refusals have an object of their own, so a refused
 * agent never overwrites the owner. Thread-safe.
 */
@NullMarked
public final class OwnerRecords {
  private static final String OWNER = "owner.json";
  private static final String REFUSED = "refused.json";
  private static final int MOST_CLUSTERS = 16;
  private static final Pattern AUDITED_SOURCE = Pattern.compile("(\\S+) \\[(.+)\\]");

  private final Origins origins;

  record Clusters(List<ConfiguredCluster> clusters) {}

  public OwnerRecords(Origins origins) {
    this.origins = origins;
  }

  public LineageOwner read(Lineage lineage) throws IOException {
    List<ConfiguredCluster> aliases = inherited(lineage, OWNER);
    return new LineageOwner(
        aliases.isEmpty() ? audited(lineage) : aliases, inherited(lineage, REFUSED));
  }

  /** Adds a description of the owner, and withdraws its refusal. */
  public void addAlias(Lineage lineage, ConfiguredCluster cluster) throws IOException {
    LineageOwner known = read(lineage);
    write(lineage, OWNER, prepend(cluster, known.aliases()));
    if (!known.refused().isEmpty()) {
      write(
          lineage, REFUSED, known.refused().stream().filter(one -> !one.equals(cluster)).toList());
    }
  }

  /** Forgets all other descriptions of the owner. */
  public void replaceAliases(Lineage lineage, ConfiguredCluster cluster) throws IOException {
    write(lineage, OWNER, List.of(cluster));
  }

  public void addRefusal(Lineage lineage, ConfiguredCluster cluster) throws IOException {
    write(lineage, REFUSED, prepend(cluster, inherited(lineage, REFUSED)));
  }

  /** The names of the objects that a lineage may have. */
  public static List<String> objectNames(LineageObjectNames names) {
    return List.of(names.root() + OWNER, names.root() + REFUSED);
  }

  /** Gives the copy of a lineage the same owner. */
  public void copyTo(OwnerRecords copy, Lineage lineage) throws IOException {
    for (String name : List.of(OWNER, REFUSED)) {
      Optional<Clusters> stored = stored(lineage, name);
      if (stored.isPresent()) {
        copy.write(lineage, name, stored.get().clusters());
      }
    }
  }

  /** Unnamed descriptions go last, so that many one-shot backups cannot displace the name. */
  private static List<ConfiguredCluster> prepend(
      ConfiguredCluster cluster, List<ConfiguredCluster> known) {
    return Stream.concat(Stream.of(cluster), known.stream())
        .distinct()
        .sorted(Comparator.comparing(one -> one.name().isEmpty()))
        .limit(MOST_CLUSTERS)
        .toList();
  }

  /** A timeline gets its own record only after its first base. */
  private List<ConfiguredCluster> inherited(Lineage lineage, String name) throws IOException {
    Optional<Clusters> stored = stored(lineage, name);
    if (stored.isEmpty() && lineage.timeline() > 1) {
      stored = stored(lineage.previousTimeline(), name);
    }
    return stored.map(Clusters::clusters).orElse(List.of());
  }

  /** Earlier versions recorded no owner, but their audits have the host and the endpoints. */
  private List<ConfiguredCluster> audited(Lineage lineage) throws IOException {
    return new CheckResults(origins.log(lineage))
        .audit().stream()
            .map(audit -> AUDITED_SOURCE.matcher(audit.source()))
            .filter(Matcher::matches)
            .map(
                source ->
                    new ConfiguredCluster(
                        Optional.empty(),
                        source.group(1),
                        Splitter.on(", ").splitToList(source.group(2))))
            .toList();
  }

  private Optional<Clusters> stored(Lineage lineage, String name) throws IOException {
    EntryLog log = origins.log(lineage);
    return Notes.read(log.store(), log.names().root() + name, Clusters.class);
  }

  private void write(Lineage lineage, String name, List<ConfiguredCluster> clusters)
      throws IOException {
    Clusters note = new Clusters(clusters);
    if (!stored(lineage, name).equals(Optional.of(note))) {
      EntryLog log = origins.log(lineage);
      Notes.write(log.store(), log.names().root() + name, note);
    }
  }
}
