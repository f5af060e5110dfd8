package io.lodestone.repository.resolve;

import io.lodestone.api.CorruptDataException;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Quantities;
import io.lodestone.api.Remedy;
import io.lodestone.repository.LineageChoiceException;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.divergence.MemberChecks;
import io.lodestone.repository.lineage.ClusterHistory;
import io.lodestone.repository.lineage.LineageOutline;
import io.lodestone.repository.lineage.OwnedLineages;
import io.lodestone.repository.lineage.Successions;
import io.lodestone.repository.notes.ConfiguredCluster;
import io.lodestone.repository.notes.LineageOrigin;
import io.lodestone.repository.notes.LineageOwner;
import io.lodestone.repository.notes.Origins;
import io.lodestone.repository.notes.OwnerRecords;
import io.lodestone.repository.remedy.RepositoryRemedy;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which lineage and which point a person means. Every front end asks this class.
 *
 * <ul>
 *   <li>A lineage that is named is taken.
 *   <li>For a configured cluster, only its own lineages count.
 *   <li>A cluster that was restored or migrated is the successor of its source, and is taken in its
 *       place; {@link ClusterHistory} has their order. Between clusters that are not related, or
 *       whose order is in doubt, the person has to choose.
 *   <li>A time or a revision selects the lineage that has it. An incident is looked for in the
 *       current lineage, then in its predecessors.
 *   <li>If the cluster has lost data, its newest state is restored only from a lineage that is
 *       named. Any other use of that lineage gives a warning.
 * </ul>
 *
 * <p>Warnings go where {@link Repository#warningTo} says. Immutable.
 */
public final class LineageResolver {

  /** Precedes a cluster's name where it stands in place of a lineage's. */
  public static final String CLUSTER_PREFIX = "cluster:";

  /** How many lineages a message describes. */
  private static final int MOST_DESCRIBED = 8;

  private final Repository repository;
  private final Origins origins;
  private final Consumer<String> warnings;
  private final Clock clock;
  private final Optional<String> named;
  private final OptionalLong clusterId;
  private final Optional<ConfiguredCluster> cluster;

  public LineageResolver(Repository repository, Clock clock) {
    this(repository, clock, Optional.empty(), OptionalLong.empty(), repository.cluster());
  }

  private LineageResolver(
      Repository repository,
      Clock clock,
      Optional<String> named,
      OptionalLong clusterId,
      Optional<ConfiguredCluster> cluster) {
    this.repository = repository;
    this.origins = repository.origins();
    this.warnings = repository.warnings();
    this.clock = clock;
    this.named = named;
    this.clusterId = clusterId;
    this.cluster = cluster;
  }

  /** The same resolver for a person who may have named a lineage, or {@code cluster:NAME}. */
  public LineageResolver naming(Optional<String> lineage) {
    Optional<String> name = lineage.map(String::strip);
    if (name.filter(text -> text.startsWith(CLUSTER_PREFIX)).isEmpty()) {
      return new LineageResolver(repository, clock, name, clusterId, cluster);
    }
    ConfiguredCluster byName =
        ConfiguredCluster.here(
            name.map(text -> text.substring(CLUSTER_PREFIX.length())), List.of());
    return new LineageResolver(repository, clock, Optional.empty(), clusterId, Optional.of(byName));
  }

  /**
   * The same resolver for one cluster, with its predecessors.
   *
   * @param id as in {@link Lineage#clusterId}
   */
  public LineageResolver ofCluster(long id) {
    return new LineageResolver(repository, clock, named, OptionalLong.of(id), cluster);
  }

  /** The lineage to which backups go now: the one to describe, check, compact and expire. */
  public Lineage current() throws IOException {
    Lineage current = current(candidates());
    warnOfOtherOwner(current);
    return current;
  }

  private Lineage current(List<Lineage> all) throws IOException {
    Optional<Lineage> plain = plainChoice(all);
    if (plain.isPresent()) {
      return plain.get();
    }
    List<ClusterHistory> histories = histories(all);
    return single(heads(histories), histories).lineage();
  }

  /**
   * Says why a person would have to name a lineage, if this one and another may be the one in use.
   * Unless a cluster is configured, unrelated clusters do not count: they may share the repository.
   */
  public Optional<String> conflictWith(Lineage lineage) throws IOException {
    List<Lineage> all = repository.lineages();
    if (all.size() < 2) {
      return Optional.empty();
    }
    List<Lineage> own = cluster.isEmpty() ? all : OwnedLineages.select(origins, all, cluster.get());
    List<ClusterHistory> used =
        withoutUnused(histories(own)).stream()
            .filter(history -> cluster.isPresent() || history.has(lineage))
            .toList();
    List<LineageOutline> heads = heads(used);
    return heads.size() > 1 && heads.stream().anyMatch(head -> head.lineage().equals(lineage))
        ? Optional.of(describeConflict(used))
        : Optional.empty();
  }

  /** The lineages of this resolver's cluster, or else all; those that began first come first. */
  public List<Lineage> lineages() throws IOException {
    List<Lineage> all = candidates();
    return clusterId.isEmpty()
            || all.stream().allMatch(one -> one.clusterId() == clusterId.getAsLong())
        ? all
        : members(histories(all)).stream().map(LineageOutline::lineage).toList();
  }

  /** The point to look at. If the cluster has lost data, it gives a warning. */
  public RepositorySource toRead(RecoveryTarget target) throws IOException {
    RepositorySource point = resolve(target, /* restoring= */ false);
    doubt(point).map(MemberChecks.Doubt::text).ifPresent(warnings);
    return point;
  }

  /**
   * The point to restore. Fails with a {@link LineageChoiceException} if that would be the newest
   * state of a cluster that has lost data or may be a diverged member's, and no lineage is named.
   */
  public RepositorySource toRestore(RecoveryTarget target) throws IOException {
    RepositorySource point = resolve(target, /* restoring= */ true);
    checkRestorable(point);
    return point;
  }

  /** Fails as {@link #toRestore} does if a point may be a diverged member's. */
  public void checkRestorable(RepositorySource point) throws IOException {
    Optional<MemberChecks.Doubt> doubt = doubt(point);
    if (doubt.isPresent() && !doubt.get().accepted() && named.isEmpty()) {
      throw new LineageChoiceException(
          doubt.get().text(),
          "restore a point outside of these revisions, or name lineage "
              + point.lineage()
              + " to restore this one anyway");
    }
    doubt.map(MemberChecks.Doubt::text).ifPresent(warnings);
  }

  private Optional<MemberChecks.Doubt> doubt(RepositorySource point) throws IOException {
    return new MemberChecks(repository.log(point.lineage())).doubt(point.until());
  }

  /**
   * The name of a lineage with its revisions, its times and, if that is cheap, its number of keys.
   */
  public String describe(Lineage lineage) throws IOException {
    return LineageOutline.read(origins, lineage).describe();
  }

  /** A sentence that describes all lineages but one; empty if there are no others. */
  public Optional<String> describeOthers(Lineage lineage) throws IOException {
    List<Lineage> others = lineages().stream().filter(other -> !other.equals(lineage)).toList();
    return others.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "this is lineage " + lineage + "; the others are " + describe(outlines(others)));
  }

  /**
   * The points that a person is likely to want back: the newest, then those before mass deletions
   * and losses, and marks, the latest first. Reads the log back to the last mass deletion.
   */
  public List<RecoveryMoment> moments() throws IOException, InterruptedException {
    return new MomentFinder(repository, current()).all();
  }

  /** The current lineage, and then those that were in use before it, the latest first. */
  public List<Lineage> ancestry() throws IOException {
    return List.copyOf(new MomentFinder(repository, current()).ancestry());
  }

  /** Tells the person something about the choice of a point. */
  public void warn(String text) {
    warnings.accept(text);
  }

  private RecoveryMoment beforeLast(RecoveryTarget.Incident incident) throws IOException {
    MomentFinder finder = new MomentFinder(repository, current());
    boolean isLoss = incident == RecoveryTarget.Incident.LOSS;
    List<RecoveryMoment> found =
        isLoss ? finder.losses() : finder.lastMassDeletion(warnings).stream().toList();
    if (found.isEmpty()) {
      throw new LodestoneException(
          "the backup has no " + (isLoss ? incident : RecoveryTarget.Incident.MASS_DELETION),
          "specify a time or a revision; the history of a missing key shows when it was deleted");
    }
    for (RecoveryMoment other :
        found.subList(Math.max(0, found.size() - MOST_DESCRIBED), found.size() - 1)) {
      warnings.accept(
          "another candidate is revision "
              + other.revision()
              + " of "
              + other.at().truncatedTo(ChronoUnit.SECONDS)
              + ", "
              + other.description());
    }

    return found.get(found.size() - 1);
  }

  private RepositorySource resolve(RecoveryTarget target, boolean restoring) throws IOException {
    if (target.before().isPresent()) {
      RecoveryMoment moment = beforeLast(target.before().get());
      warnings.accept(
          "using revision "
              + moment.revision()
              + ", "
              + moment.description()
              + " ("
              + Quantities.age(moment.at(), clock.instant())
              + ")");
      return new RepositorySource(repository, moment.lineage()).at(moment.revision());
    }
    target.time().ifPresent(time -> RecoveryTarget.requirePast(time, clock.instant()));
    List<Lineage> all = candidates();
    Optional<Lineage> plain = plainChoice(all);
    Lineage lineage = plain.isPresent() ? plain.get() : choose(all, target, restoring);
    warnOfOtherOwner(lineage);
    if (restoring && named.isEmpty() && target.revision().isEmpty()) {
      warnOfMissingSuccessor(lineage, target.time().orElse(Instant.MAX));
    }
    try {
      RepositorySource source = cut(new RepositorySource(repository, lineage), target);
      if (all.size() > 1) {
        long unused = source.revision();
      }
      return source;
    } catch (LodestoneException e) {
      throw withOthers(e, lineage);
    }
  }

  private void warnOfMissingSuccessor(Lineage lineage, Instant time) throws IOException {
    new Successions(repository)
        .rollbackWithoutBackup(lineage, time)
        .ifPresent(
            succession ->
                warnings.accept(
                    succession.describe()
                        + " went back to revision "
                        + succession.source().orElseThrow().revision()
                        + " of lineage "
                        + succession.source().orElseThrow().lineage()
                        + ", and its cluster had no backup yet; this is the state before it"));
  }

  private LodestoneException withOthers(LodestoneException failure, Lineage lineage)
      throws IOException {
    boolean damage = failure instanceof CorruptDataException;
    Optional<String> others =
        damage || failure.getClass() == LodestoneException.class
            ? describeOthers(lineage)
            : Optional.empty();
    if (others.isEmpty()) {
      return failure;
    }
    String hint = failure.hint() + "; " + others.get();
    LodestoneException extended =
        damage
            ? new CorruptDataException(failure.getMessage(), hint, failure)
            : new LodestoneException(failure.getMessage(), hint, failure);
    // The remedy for the list at the end of the hint comes first, so that it follows that list.
    return extended.remediedBy(
        Stream.concat(Stream.of(RepositoryRemedy.NAME_LINEAGE), failure.remedies().stream())
            .toArray(Remedy[]::new));
  }

  private RepositorySource cut(RepositorySource history, RecoveryTarget target) throws IOException {
    if (target.time().isEmpty()) {
      return target.revision().isPresent() ? history.at(target.revision().getAsLong()) : history;
    }
    return history.at(target.time().get(), clock.instant(), warnings);
  }

  /** The lineages to choose from. Fails if all belong to other clusters than the configured one. */
  private List<Lineage> candidates() throws IOException {
    List<Lineage> all = repository.lineages();
    if (cluster.isEmpty() || named.isPresent() || all.isEmpty()) {
      return all;
    }
    List<Lineage> own = OwnedLineages.select(origins, all, cluster.get());
    if (own.isEmpty()) {
      throw new LineageChoiceException(
          "the repository has no backup of " + cluster.get().describe(),
          "start its agent, or read in the agent's log why it was refused. The lineages of other clusters are "
              + describe(outlines(all)));
    }
    return own;
  }

  private void warnOfOtherOwner(Lineage lineage) throws IOException {
    if (cluster.isEmpty()) {
      return;
    }
    LineageOwner owner = new OwnerRecords(repository.origins()).read(lineage);
    if (!owner.aliases().isEmpty()
        && !owner.recognizes(cluster.get())
        && !hasMovedTo(lineage, owner, cluster.get())) {
      warnings.accept(
          "lineage "
              + lineage
              + " is the backup of "
              + owner.describe()
              + "; make sure that it is the one you want for "
              + cluster.get().describe());
    }
  }

  /**
   * Whether the configured cluster has moved to the endpoints that {@code lineage} was backed up
   * from: that has its name, and has taken over from one of its own lineages.
   */
  private boolean hasMovedTo(Lineage lineage, LineageOwner owner, ConfiguredCluster configured)
      throws IOException {
    if (owner.fit(configured) != LineageOwner.Fit.NAME) {
      return false;
    }
    ClusterHistory history = ClusterHistory.of(origins, lineage, repository.lineages());
    LineageOutline successor = LineageOutline.read(origins, lineage);
    for (LineageOutline earlier : history.before(lineage)) {
      boolean continues =
          successor.hasRelation(LineageOrigin.Relation.CONTINUES)
              && successor.predecessor().equals(Optional.of(earlier.lineage()));
      if ((continues || earlier.fenced() || history.isRecordedPair(lineage, earlier.lineage()))
          && new OwnerRecords(repository.origins())
              .read(earlier.lineage())
              .recognizes(configured)) {
        return true;
      }
    }
    return false;
  }

  /** The lineage if there is nothing to decide: it is named, or is the only one. */
  private Optional<Lineage> plainChoice(List<Lineage> all) throws IOException {
    if (all.isEmpty()) {
      throw new LodestoneException(
              "the repository is empty", "check the address; if it is right, start a backup")
          .remediedBy(RepositoryRemedy.START_BACKUP);
    }
    if (named.isEmpty()) {
      return Optional.of(all.get(0))
          .filter(
              only -> all.size() == 1 && clusterId.orElse(only.clusterId()) == only.clusterId());
    }
    Optional<Lineage> found =
        all.stream().filter(one -> one.toString().equals(named.get())).findFirst();
    if (found.isEmpty()) {
      throw new LodestoneException(
          "the repository has no lineage " + named.get(), "it has " + describe(outlines(all)));
    }
    return found;
  }

  private Lineage choose(List<Lineage> all, RecoveryTarget target, boolean restoring)
      throws IOException {
    List<ClusterHistory> whole = histories(all);
    List<LineageOutline> ours = members(whole);
    List<LineageOutline> unused = ours.stream().filter(one -> cameBackUnused(one, whole)).toList();
    List<ClusterHistory> families = withoutUnused(whole);
    LineageOutline chosen = select(families, target, restoring);
    boolean newest = target.equals(RecoveryTarget.NEWEST);
    if (!chosen.losses().isEmpty()) {
      String loss = chosen.losses().get(chosen.losses().size() - 1).describe();
      if (newest && restoring) {
        throw choice(loss, ours);
      }
      warnings.accept(loss + "; this is lineage " + chosen.lineage() + ", from after the loss");
    } else if (!unused.isEmpty()) {
      warnings.accept(
          "the cluster came back empty in lineage "
              + unused.get(unused.size() - 1).lineage()
              + "; using the earlier lineage "
              + chosen.describe());
    } else if (target.revision().isPresent()
        && chosen.wasRestored()
        && ours.stream().filter(one -> one.has(target.revision().getAsLong())).count() > 1) {
      warnings.accept(
          "the cluster was restored, and an earlier lineage has the same revision number;"
              + " using the newer lineage "
              + chosen.lineage());
    } else if (families.size() > 1) {
      warnings.accept(
          "only one cluster in the repository has that point; using lineage " + chosen.describe());
    }
    return chosen.lineage();
  }

  private static List<ClusterHistory> withoutUnused(List<ClusterHistory> histories)
      throws IOException {
    return only(histories, one -> !cameBackUnused(one, histories));
  }

  /** Whether a cluster that nobody has written to has followed one that had data. */
  private static boolean cameBackUnused(LineageOutline one, List<ClusterHistory> histories) {
    if (!one.isUnused() || one.origin().filter(LineageOrigin::accepted).isPresent()) {
      return false;
    }
    return histories.stream()
        .anyMatch(
            history ->
                history.has(one.lineage())
                    ? history.before(one.lineage()).stream().anyMatch(old -> old.lastRevision() > 1)
                    : history.members().stream()
                        .anyMatch(old -> old.lastRevision() > 1 && one.beganAfter(old)));
  }

  /** The lineage that has the target; if none has, the newest one, which then says so. */
  private LineageOutline select(
      List<ClusterHistory> histories, RecoveryTarget target, boolean restoring) throws IOException {
    Map<ClusterHistory, List<LineageOutline>> having = new LinkedHashMap<>();
    for (ClusterHistory history : histories) {
      List<LineageOutline> found = at(history, target);
      if (!found.isEmpty()) {
        having.put(history, found);
      }
    }
    if (having.size() != 1) {
      return single(heads(histories), histories);
    }
    ClusterHistory history = having.keySet().iterator().next();
    if (histories.stream().anyMatch(other -> !other.equals(history) && other.overlaps(history))) {
      return single(heads(histories), histories);
    }
    List<LineageOutline> fitting = having.values().iterator().next();
    if (fitting.size() > 1 && target.time().isPresent()) {
      throw choice(
          describeConflict(history.asOf(target.time().get()).stream().toList()),
          members(histories));
    }
    return single(
        restoring || target.revision().isEmpty() ? fitting : history.headsOf(fitting), histories);
  }

  private static List<LineageOutline> at(ClusterHistory history, RecoveryTarget target)
      throws IOException {
    if (target.revision().isPresent()) {
      return history.at(target.revision().getAsLong());
    }
    return target.time().isPresent() ? history.at(target.time().get()) : history.heads();
  }

  private LineageOutline single(List<LineageOutline> fitting, List<ClusterHistory> histories)
      throws IOException {
    if (fitting.size() == 1) {
      return fitting.get(0);
    }
    if (fitting.isEmpty()) {
      throw new LodestoneException(
          "the repository has no backup of this cluster",
          "start an agent for it, or specify a lineage");
    }
    boolean oneCluster =
        fitting.stream().map(one -> one.lineage().clusterId()).distinct().count() == 1;
    throw choice(
        oneCluster
            ? "several lineages of the cluster have that point"
            : describeConflict(histories),
        members(histories));
  }

  private static String describeConflict(List<ClusterHistory> histories) {
    return Stream.concat(
            Stream.of("the repository has backups of several clusters"),
            histories.stream()
                .filter(history -> history.heads().size() > 1)
                .map(ClusterHistory::describeConflict))
        .collect(Collectors.joining("; "));
  }

  private static LineageChoiceException choice(String why, List<LineageOutline> choices)
      throws IOException {
    return new LineageChoiceException(why, "choose one of these lineages: " + describe(choices));
  }

  private List<LineageOutline> outlines(List<Lineage> lineages) throws IOException {
    List<LineageOutline> outlines = new ArrayList<>();
    for (Lineage lineage : lineages) {
      outlines.add(LineageOutline.read(origins, lineage));
    }
    return outlines;
  }

  /** The histories of this resolver's cluster, or all. Leaves out lineages that have not begun. */
  private List<ClusterHistory> histories(List<Lineage> lineages) throws IOException {
    List<ClusterHistory> all = ClusterHistory.read(origins, lineages);
    List<ClusterHistory> begun = only(all, LineageOutline::hasBegun);
    List<ClusterHistory> histories = new ArrayList<>();
    for (ClusterHistory history : begun.isEmpty() ? all : begun) {
      (clusterId.isEmpty() ? Optional.of(history) : history.upTo(clusterId.getAsLong()))
          .ifPresent(histories::add);
    }
    return histories;
  }

  private static List<ClusterHistory> only(
      List<ClusterHistory> histories, Predicate<LineageOutline> chosen) throws IOException {
    List<ClusterHistory> kept = new ArrayList<>();
    for (ClusterHistory history : histories) {
      history.only(chosen).ifPresent(kept::add);
    }
    return kept;
  }

  private static List<LineageOutline> heads(List<ClusterHistory> histories) {
    return histories.stream().flatMap(history -> history.heads().stream()).toList();
  }

  private static List<LineageOutline> members(List<ClusterHistory> histories) {
    return histories.stream().flatMap(history -> history.members().stream()).toList();
  }

  private static String describe(List<LineageOutline> lineages) throws IOException {
    List<String> described = new ArrayList<>();
    for (LineageOutline one : lineages) {
      described.add(lineages.size() > MOST_DESCRIBED ? one.lineage().toString() : one.describe());
    }
    return String.join(", ", described);
  }
}
