package io.lodestone.console.web;

import com.google.protobuf.ByteString;
import io.javalin.http.Context;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.Endpoint;
import io.lodestone.console.action.Submission;
import io.lodestone.console.auth.ConsoleUser;
import io.lodestone.console.auth.LoginSessions;
import io.lodestone.console.keys.KubernetesKeys;
import io.lodestone.console.keys.Moment;
import io.lodestone.console.monitor.BackupHealth;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.monitor.ClusterSummary;
import io.lodestone.console.monitor.Fleet;
import io.lodestone.console.monitor.MigrationOverview;
import io.lodestone.console.page.ChangesPage;
import io.lodestone.console.page.ConsoleRequest;
import io.lodestone.console.page.Timeline;
import io.lodestone.console.text.Link;
import io.lodestone.migrate.journal.MigrationOutcome;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.contents.KeyChange;
import io.lodestone.repository.source.Undo;
import java.io.IOException;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What surrounds every page: the user, the navigation, and the chosen moment. Templates make all
 * their links through it. Confined to the request's thread.
 */
public final class Frame {
  private static final Logger LOG = LoggerFactory.getLogger(Frame.class);

  private final Context http;
  private final Fleet fleet;
  private final Assets assets;
  private final Optional<ConsoleRequest> request;
  private final Instant now = Instant.now();

  Frame(Context http, Fleet fleet, Assets assets) {
    this.http = http;
    this.fleet = fleet;
    this.assets = assets;
    this.request = Exchanges.clusterRequest(http);
  }

  public Instant now() {
    return now;
  }

  public String asset(String name) {
    return assets.href(name);
  }

  /** {@code light}, {@code dark}, or {@code auto} for the system's choice. */
  public String theme() {
    return Optional.ofNullable(http.cookie("lodestone-theme"))
        .filter(Set.of("light", "dark")::contains)
        .orElse("auto");
  }

  public Optional<ConsoleUser> user() {
    return Exchanges.user(http);
  }

  public boolean mayChange() {
    return user().filter(ConsoleUser::mayChange).isPresent();
  }

  public String csrfToken() {
    return Exchanges.session(http).map(LoginSessions.Session::csrfToken).orElse("");
  }

  /**
   * The hidden fields of a form that starts an action. They bind it to the cluster that is shown,
   * and let the console recognize a form that is sent twice.
   */
  public Map<String, String> submissionFields() {
    ConsoleRequest known = request.orElseThrow();
    return Map.of(
        Exchanges.CSRF_FIELD,
        csrfToken(),
        Submission.CLUSTER_ID,
        Submission.clusterId(known.cluster(), known.parameters()),
        "form",
        UUID.randomUUID().toString());
  }

  public List<String> clusterNames() {
    return fleet.names();
  }

  /** Empty if the page is not about one cluster. */
  public Optional<ClusterSummary> cluster() {
    return request.map(known -> known.cluster().summary());
  }

  /**
   * The endpoints to which a migration has switched this cluster's clients; empty unless it has, or
   * if the console reads from there.
   */
  public Optional<String> switchedTo() {
    Cluster cluster = request.orElseThrow().cluster();
    List<String> read =
        cluster.config().source().endpoints().stream().map(Endpoint::toString).toList();
    return cluster
        .health()
        .migration()
        .filter(MigrationOverview::cutOver)
        .filter(found -> found.outcome().orElse(MigrationOutcome.DONE) == MigrationOutcome.DONE)
        .map(MigrationOverview::destination)
        .filter(destination -> Collections.disjoint(destination, read))
        .map(destination -> String.join(", ", destination));
  }

  public boolean hasRepository() {
    return request.flatMap(known -> known.cluster().config().backup()).isPresent();
  }

  /** A parameter of this request, as it was typed. */
  public String parameter(String name) {
    return request.map(known -> known.parameters().raw(name)).orElse("");
  }

  public Optional<Moment> moment() {
    return request.flatMap(ConsoleRequest::resolvedMoment);
  }

  /** This page with its parameters. */
  public Link here() {
    Link here =
        new Link(http.path(), request.map(known -> known.parameters().values()).orElse(Map.of()))
            .without("details");
    return moment().map(moment -> here.with("at", moment.parameter())).orElse(here);
  }

  /** A page of this cluster, of the same lineage. The overview has an empty name. */
  public Link to(String page) {
    String cluster = "/clusters/" + request.orElseThrow().cluster().name();
    return Link.to(page.isEmpty() ? cluster : cluster + "/" + page).with("lineage", lineage());
  }

  /**
   * The lineage that was named, or that a moment has led to; empty for the cluster's present one.
   */
  private String lineage() {
    Optional<Lineage> present =
        request.flatMap(known -> known.cluster().backupHealth()).flatMap(BackupHealth::lineage);
    return moment()
        .map(Moment::lineage)
        .filter(found -> !present.equals(Optional.of(found)))
        .map(Lineage::toString)
        .orElse(parameter("lineage"));
  }

  /** The same at the chosen moment. */
  public Link then(String page) {
    return to(page).with("at", moment().map(Moment::parameter).orElse(""));
  }

  public Link action(String name) {
    return to("actions/" + name);
  }

  /** Which incident the moment was found by, and the other candidates; none for other moments. */
  public List<String> momentNotes() {
    return request.map(ConsoleRequest::momentNotes).orElse(List.of());
  }

  /**
   * An action that restores from the chosen moment. "Before the last deletion" is passed on as it
   * was typed, so that it means the deletion of what the action selects.
   */
  public Link restoring(String action) {
    Link link = then("actions/" + action);
    return asksForDeletion() ? link.with("at", parameter("at")) : link;
  }

  public boolean asksForDeletion() {
    return request.orElseThrow().asksForDeletion();
  }

  /**
   * The action that brings back an object, or the keys below a prefix, from the chosen moment.
   * Empty if it would be refused, as for a folder that has objects of many types.
   *
   * @param kubernetes whether they are an API server's, and so must go through it
   */
  public Optional<Link> bringBack(ByteString path, boolean kubernetes) {
    Cluster cluster = request.orElseThrow().cluster();
    if (kubernetes) {
      return KubernetesKeys.query(cluster, path)
          .map(query -> restoring("restore-objects").with("key", path));
    }
    return KubernetesKeys.isKnownToOverlap(cluster, path)
        ? Optional.empty()
        : Optional.of(restoring("restore-prefix").with("prefix", path));
  }

  /** The action that undoes one revision's changes; empty if it would be refused. */
  public Optional<Link> undo(ChangesPage.Group changes, boolean kubernetes) {
    long revision = changes.write().orElseThrow().revision();
    Undo undo = Undo.ofChanges(revision, revision);
    boolean single = changes.changes().size() == 1;
    if (single && !kubernetes) {
      return Optional.of(action("restore-prefix").with("key", changes.path()).with("at", undo));
    }
    ByteString shown = request.orElseThrow().prefix();
    Optional<Link> link =
        bringBack(shown.startsWith(changes.path()) ? shown : changes.path(), kubernetes);
    if (!kubernetes) {
      return link.map(found -> found.with("at", undo));
    }
    if (!changes.has(KeyChange.Kind.DELETED)) {
      return link.map(found -> found.with("at", undo).with("overwrite", "true"));
    }
    return link.map(
        found -> single ? found.without("at").with("deletedAt", revision) : found.with("at", undo));
  }

  /**
   * The moments that the slider offers; empty if there are none, or the repository cannot be read.
   */
  public Optional<Timeline> timeline() {
    Optional<BackupHealth> backup = request.flatMap(known -> known.cluster().backupHealth());
    if (backup.isEmpty()
        || lineage().isEmpty()
        || backup.get().lineage().map(Lineage::toString).equals(Optional.of(lineage()))) {
      return backup.flatMap(known -> Timeline.of(known.restorable()));
    }
    try {
      Cluster cluster = request.orElseThrow().cluster();
      Lineage shown =
          moment().isPresent()
              ? moment().get().lineage()
              : cluster.lineage(request.get().parameters());
      return Timeline.of(Moment.restorable(cluster, shown));
    } catch (IOException | LodestoneException e) {
      LOG.atDebug().setCause(e).log("no slider for this lineage; the page itself reports why");
      return Optional.empty();
    }
  }
}
