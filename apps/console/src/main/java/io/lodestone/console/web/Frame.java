package io.lodestone.console.web;

import com.google.protobuf.ByteString;
import io.javalin.http.Context;
import io.lodestone.api.LodestoneException;
import io.lodestone.console.auth.ConsoleUser;
import io.lodestone.console.auth.LoginSessions;
import io.lodestone.console.keys.Moment;
import io.lodestone.console.monitor.BackupHealth;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.monitor.ClusterSummary;
import io.lodestone.console.monitor.Fleet;
import io.lodestone.console.page.ConsoleRequest;
import io.lodestone.console.page.Timeline;
import io.lodestone.console.text.Link;
import io.lodestone.repository.Lineage;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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

  public List<String> clusterNames() {
    return fleet.names();
  }

  /** Empty if the page is not about one cluster. */
  public Optional<ClusterSummary> cluster() {
    return request.map(known -> known.cluster().summary());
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

  /**
   * The action that brings back a key, or the keys in a folder, as they were at a revision.
   *
   * @param kubernetes whether they are an API server's, and so must go through it
   */
  public Link bringBack(ByteString path, long keys, long revision, boolean kubernetes) {
    if (kubernetes) {
      return action("restore-objects").with("key", path).with("at", revision);
    }
    return keys == 1
        ? action("restore-key").with("key", path).with("version", revision)
        : action("restore-prefix").with("prefix", path).with("at", revision);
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
      return Timeline.of(cluster.repository().restorable(shown));
    } catch (IOException | LodestoneException e) {
      LOG.atDebug().setCause(e).log("no slider for this lineage; the page itself reports why");
      return Optional.empty();
    }
  }
}
