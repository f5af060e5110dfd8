package io.lodestone.console.web;

import com.google.protobuf.ByteString;
import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.Handler;
import io.javalin.http.HttpResponseException;
import io.javalin.http.HttpStatus;
import io.lodestone.api.LodestoneException;
import io.lodestone.console.action.Job;
import io.lodestone.console.auth.LinkLogin;
import io.lodestone.console.auth.PasswordLogin;
import io.lodestone.console.config.ConsoleConfig;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.page.ActionPage;
import io.lodestone.console.page.ActivityPage;
import io.lodestone.console.page.BackupsPage;
import io.lodestone.console.page.ChangesPage;
import io.lodestone.console.page.ClusterPage;
import io.lodestone.console.page.ComparePage;
import io.lodestone.console.page.ConsoleRequest;
import io.lodestone.console.page.ConsoleServices;
import io.lodestone.console.page.EditPage;
import io.lodestone.console.page.FleetPage;
import io.lodestone.console.page.HistoryPage;
import io.lodestone.console.page.InspectionsPage;
import io.lodestone.console.page.KeyPage;
import io.lodestone.console.page.KeysPage;
import io.lodestone.console.page.LeasesPage;
import io.lodestone.console.page.MigrationPage;
import io.lodestone.console.page.MomentsPage;
import io.lodestone.console.page.ReplicasPage;
import io.lodestone.console.page.RestorePage;
import io.lodestone.console.page.SavePage;
import io.lodestone.console.page.SearchPage;
import io.lodestone.console.page.UsagePage;
import io.lodestone.console.page.UsersPage;
import io.lodestone.console.page.WatchPage;
import io.lodestone.console.request.Failure;
import io.lodestone.console.request.Parameters;
import io.lodestone.console.text.Link;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;

/** All paths of the console. Each page is served as HTML, and below {@value #API} as JSON. */
public final class Routes {
  static final String API = "/api/v1";

  private static final String CLUSTER = "/clusters/{cluster}";
  private static final String ACTION = CLUSTER + "/actions/{action}";

  private final ConsoleServices services;
  private final AccessControl access;
  private final LoginRoutes login;
  private final Responder responder;
  private final Assets assets = new Assets();
  private final ServerSentWatch watches = new ServerSentWatch();

  private enum EditorStep {
    EDIT,
    CONVERT,
    REVIEW,
    SAVE
  }

  /** Makes a page's content. */
  private interface Loader {
    Object load(ConsoleRequest request) throws Exception;
  }

  /** Answers a request of a user who has logged in. */
  private interface PageHandler {
    void handle(Context http, ConsoleRequest request) throws Exception;
  }

  public Routes(ConsoleConfig config, ConsoleServices services, LinkLogin links) {
    PasswordLogin passwords = new PasswordLogin(config.login().users());
    this.services = services;
    this.access = new AccessControl(config, passwords);
    this.responder = new Responder(services.fleet(), assets);
    this.login = new LoginRoutes(config, access, responder, links, passwords);
  }

  void addTo(RoutesConfig routes) {
    routes.before(access::check);
    routes.exception(Exception.class, responder::fail);
    routes.exception(HttpResponseException.class, responder::fail);
    routes.exception(AccessControl.LoginRequired.class, login::demand);
    routes.get("/healthz", http -> http.result("ok\n"));
    routes.get("/assets/{version}/{name}", assets::serve);
    login.addTo(routes);
    addPolledPages(routes);
    addReadingPages(routes);
    addChanges(routes);
    routes.get(CLUSTER + "/value", withPermit(this::download));
    routes.get(API + CLUSTER + "/value", withPermit(this::download));
    routes.get(
        API + CLUSTER + "/events",
        http -> watches.serve(http, request(http), () -> access.isStillValid(http)));
  }

  /** These pages show what is in memory, and never wait for a cluster. */
  private void addPolledPages(RoutesConfig routes) {
    routes.get("/", direct(show("fleet", FleetPage::load)));
    get(routes, "/clusters", direct(show("fleet", FleetPage::load)));
    routes.get(CLUSTER, direct(this::openCluster));
    routes.get(API + CLUSTER, direct(show("cluster", ClusterPage::load)));
    get(routes, CLUSTER + "/migration", direct(show("migration", MigrationPage::load)));
    get(routes, CLUSTER + "/replicas", direct(show("replicas", ReplicasPage::load)));
    routes.get(CLUSTER + "/watch", direct(show("watch", WatchPage::load)));
    get(routes, "/activity", direct(show("activity", ActivityPage::load)));
    get(
        routes,
        "/jobs/{id}",
        http -> responder.show(http, "job", services.jobs().find(http.pathParam("id"))));
  }

  /** These pages ask a cluster or its repository. */
  private void addReadingPages(RoutesConfig routes) {
    Map<String, Loader> pages =
        Map.ofEntries(
            Map.entry("inspections", InspectionsPage::load),
            Map.entry("users", UsersPage::load),
            Map.entry("leases", LeasesPage::load),
            Map.entry("key", KeyPage::load),
            Map.entry("history", HistoryPage::load),
            Map.entry("compare", ComparePage::load),
            Map.entry("moments", MomentsPage::load),
            Map.entry("usage", UsagePage::load),
            Map.entry("backups", BackupsPage::load),
            Map.entry("restore", RestorePage::load));
    pages.forEach(
        (name, loader) -> get(routes, CLUSTER + "/" + name, withPermit(show(name, loader))));
    routes.get(CLUSTER + "/search", withPermit(this::search));
    routes.get(API + CLUSTER + "/search", withPermit(show("search", SearchPage::load)));
    routes.get(CLUSTER + "/changes", withPermit(show("changes", ChangesPage::browse)));
    routes.get(API + CLUSTER + "/changes", withPermit(show("changes", ChangesPage::load)));
    routes.get(CLUSTER + "/keys", withPermit(show("keys", KeysPage::browse)));
    routes.get(API + CLUSTER + "/keys", withPermit(show("keys", KeysPage::load)));
  }

  private void addChanges(RoutesConfig routes) {
    routes.get(CLUSTER + "/edit", withPermit(show("edit", EditPage::load)));
    routes.post(CLUSTER + "/edit", withPermit(this::submitEditor));
    routes.post(
        API + CLUSTER + "/key",
        withPermit((http, request) -> responder.json(http, EditPage.save(request))));
    get(
        routes,
        ACTION,
        withPermit(
            (http, request) ->
                responder.show(
                    http, "action", ActionPage.load(request, http.pathParam("action")))));
    routes.post(
        ACTION,
        withPermit(
            (http, request) ->
                http.redirect("/jobs/" + start(http, request).id(), HttpStatus.SEE_OTHER)));
    routes.post(
        API + ACTION,
        withPermit(
            (http, request) ->
                responder.json(http.status(HttpStatus.ACCEPTED), start(http, request))));
  }

  private void openCluster(Context http, ConsoleRequest request) {
    responder.show(http, "cluster", ClusterPage.load(request));
    services.keys().prepareTree(request.cluster());
  }

  /** The search form's second button takes the text for a prefix. */
  private void search(Context http, ConsoleRequest request)
      throws IOException, InterruptedException {
    Parameters form = request.parameters();
    if (form.flag("asPrefix")) {
      Link keys =
          Link.to("/clusters/" + request.cluster().name() + "/keys")
              .with("prefix", form.raw("text"))
              .with("at", form.raw("at"))
              .with("lineage", form.raw("lineage"));
      http.redirect(keys.href(), HttpStatus.SEE_OTHER);
    } else {
      responder.show(http, "search", SearchPage.load(request));
    }
  }

  private static Job start(Context http, ConsoleRequest request)
      throws IOException, InterruptedException {
    return ActionPage.start(request, http.pathParam("action"));
  }

  /** The editor's form names its next step. Without one, the value is saved. */
  private void submitEditor(Context http, ConsoleRequest request)
      throws IOException, InterruptedException {
    try {
      switch (request.parameters().choice("step", EditorStep.class).orElse(EditorStep.SAVE)) {
        case EDIT -> responder.show(http, "edit", EditPage.typed(request));
        case CONVERT -> responder.show(http, "edit", EditPage.converted(request));
        case REVIEW -> responder.show(http, "save", SavePage.load(request));
        case SAVE -> showSaved(http, EditPage.save(request));
      }
    } catch (LodestoneException e) {
      Failure failure = Failure.of(e);
      responder.show(http.status(failure.status()), "edit", EditPage.after(failure, request));
    }
  }

  private static void showSaved(Context http, Job job) {
    Link saved = Link.to("/clusters/" + job.cluster() + "/key").with("key", job.subject());
    http.redirect(
        job.state() == Job.State.DONE ? saved.href() : "/jobs/" + job.id(), HttpStatus.SEE_OTHER);
  }

  private void download(Context http, ConsoleRequest request) throws IOException {
    ByteString value = KeyPage.download(request);
    http.contentType("application/octet-stream")
        .header("Content-Disposition", "attachment; filename=value.bin")
        .result(value.newInput());
  }

  private static void get(RoutesConfig routes, String path, Handler handler) {
    routes.get(path, handler);
    routes.get(API + path, handler);
  }

  private PageHandler show(String template, Loader loader) {
    return (http, request) -> responder.show(http, template, loader.load(request));
  }

  private Handler direct(PageHandler handler) {
    return http -> handler.handle(http, request(http));
  }

  private Handler withPermit(PageHandler handler) {
    return direct(
        (http, request) -> {
          Callable<Context> work =
              () -> {
                handler.handle(http, request);
                return http;
              };
          if (request.parameters().flag("details") || http.path().endsWith("/moments")) {
            request.cluster().withDetailPermit(work);
          } else {
            request.cluster().withPermit(work);
          }
        });
  }

  private ConsoleRequest request(Context http) {
    Optional<Cluster> cluster =
        Optional.ofNullable(http.pathParamMap().get("cluster")).map(services.fleet()::cluster);
    ConsoleRequest request =
        new ConsoleRequest(
            services,
            cluster,
            Exchanges.parameters(http),
            Exchanges.user(http).orElseThrow(),
            Exchanges.address(http));
    cluster.ifPresent(known -> Exchanges.setClusterRequest(http, request));
    return request;
  }
}
