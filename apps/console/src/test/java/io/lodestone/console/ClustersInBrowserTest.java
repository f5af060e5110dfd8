package io.lodestone.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import io.lodestone.api.Consent;
import io.lodestone.api.Harm;
import io.lodestone.api.LeaseId;
import io.lodestone.api.StoreException;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.RetryingCalls;
import io.lodestone.migrate.Migration;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.migrate.cluster.LeaseCalls;
import io.lodestone.migrate.directory.MigrationActivity;
import io.lodestone.migrate.directory.MigrationDirectory;
import io.lodestone.replica.Replica;
import io.lodestone.replica.Standby;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.server.EmbeddedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** The fleet, and the care of clusters of stock etcd and of stores. */
@Tag("slow")
@EnabledIf(Chromium.IS_INSTALLED)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ClustersInBrowserTest {
  @AutoClose private final Chromium chromium = new Chromium();

  @Test
  void aConsoleWithoutClustersTellsTheNextStep(@TempDir Path folder) throws Exception {
    try (Stage stage = new Stage(folder)) {
      stage.settings("console: {session-lifetime: 1h}");
      stage.console();
      try (Visitor visitor = chromium.visit(stage.link())) {
        visitor.sees("No clusters yet", "lodestone console --endpoints").inspect("fleet-0");
        visitor.follow("Activity").sees("No activity yet").picture("activity-0");
      }
    }
  }

  @Test
  void fiftyClustersFitOnePage(@TempDir Path folder) throws Exception {
    try (Stage stage = new Stage(folder)) {
      String running = stage.store("store").endpoint();
      String gone = "127.0.0.1:" + FreePorts.take();
      stage.settings(
          "console: {clusters: {%s}}",
          IntStream.range(0, 50)
              .mapToObj(
                  i ->
                      "eu-central-"
                          + i
                          + (i == 7 ? "-with-a-name-as-long-as-names-may-be-0123456789" : "")
                          + ": {source: {endpoints: "
                          + (i % 20 == 9 ? gone : running)
                          + "}}")
              .collect(Collectors.joining(",")));
      stage.console();
      try (Visitor visitor = chromium.visit(stage.link())) {
        visitor.sees("3 with problems", "47 with warnings").inspect("fleet-50");
        assertThat(visitor.page().locator("tbody th a").allInnerTexts())
            .startsWith("eu-central-9", "eu-central-29", "eu-central-49", "eu-central-0");
        visitor.choose("with-a-name").page().locator(".switcher summary").click();
        visitor.picture("switcher-50").page().keyboard().press("Escape");
        assertThat(visitor.page().locator(".switcher[open]").count()).isZero();
      }
    }
  }

  @Test
  @Tag("ci")
  void aClusterThatGoesAwayComesFirstAndIsReadFromItsBackupUntilItIsBack(@TempDir Path folder)
      throws Exception {
    try (Stage stage = new Stage(folder)) {
      EtcdCluster etcd = stage.etcd("etcd", 1);
      stage.settings(
          """
          clusters:
            prod: {source: {endpoints: %s}, repository: 'file:FOLDER/backups', schedules: {inspect: '* * * * * ?'}}
          console:
            clusters:
              edge: {source: {endpoints: %s}}
              lab: {source: {endpoints: %s}}
          """,
          etcd.member(0).endpoint(), stage.store("edge").endpoint(), stage.store("lab").endpoint());
      Client client = stage.client(etcd.member(0).endpoint());
      client.fill("many/", 30_000); // so that the page of a moment shows its progress first
      stage.agent();
      stage.awaitBackup("backups", client.put("precious", "kept"));
      stage.console();
      try (Visitor visitor = chromium.visit(stage.link())) {
        visitor.sees("3 with warnings", "Data at risk", "all");
        assertThat(visitor.page().locator("tbody th a").allInnerTexts())
            .containsExactly("edge", "lab", "prod");

        etcd.member(0).kill();
        visitor.sees("no member is responding").inspect("fleet-3");
        assertThat(visitor.page().locator("tbody th a").allInnerTexts())
            .containsExactly("prod", "edge", "lab");
        visitor.follow("prod").sees("unreachable").inspect("cluster-down");
        assertThat(visitor.page().locator(".reading").allInnerTexts()).containsOnly("–");
        visitor
            .follow("Keys")
            .sees("No member of prod is responding")
            .picture("keys-down")
            .follow("Show the keys in the backup")
            .sees("many/")
            .follow("Restore")
            .follow("browse its keys")
            .choose("precious")
            .sees("kept");
        await()
            .atMost(Stage.PATIENCE)
            .pollInSameThread()
            .until(
                () ->
                    visitor.follow("Inspections").page().locator(".run[open] .dot.problem").count()
                        > 0);
        visitor.sees("none of the given members").inspect("inspections").follow("Clusters");

        etcd.member(0).start();
        visitor.seesNo("no member is responding").follow("prod").follow("Keys").sees("precious");
        visitor.follow("Activity").sees("prod", "No member responded for").picture("outage");
      }
    }
  }

  @Test
  void theLeaderIsMovedAndAFullEtcdIsCompactedDefragmentedAndDisarmed(@TempDir Path folder)
      throws Exception {
    try (Stage stage = new Stage(folder)) {
      EtcdCluster etcd = stage.etcd("etcd", 3, "--quota-backend-bytes=4194304");
      Client client = stage.client(etcd.endpoints().toArray(String[]::new));
      stage.settings("console: {clusters: {prod: {source: {endpoints: %s}}}}", etcd.endpoints());
      stage.console();
      try (Visitor visitor = chromium.visit(stage.link())) {
        visitor.follow("prod").sees("leader", "follower", "of 4 MiB");
        moveLeader(visitor, client);
        fillUp(client);
        visitor.sees("blocked by the NOSPACE alarm").seesNo("No data yet").inspect("cluster");
        PlaywrightAssertions.assertThat(
                visitor.page().locator(".chart:has-text('Database size') .values"))
            .hasText(Pattern.compile("(4 MiB2|8 MiB4) MiB0"));
        assertThat(visitor.page().locator(".chart .times span").allInnerTexts())
            .isNotEmpty()
            .allMatch(time -> time.matches("\\d\\d:\\d\\d:\\d\\d"));

        visitor
            .follow("Disarm NOSPACE…")
            .sees("Every member is below its quota")
            .follow("Cancel")
            .sees("Members");
        String revision = Long.toString(client.connection().revision());
        visitor
            .press("Compact…")
            .sees("Permanently discards")
            .confirm("Compact at revision " + revision);
        for (int member = 0; member < 3; member++) {
          visitor.follow("Continue").page().getByText("Defragment…").nth(member).click();
          visitor.sees("serves no requests").confirm("Defragment m" + (member + 1));
        }
        visitor
            .follow("Continue")
            .seesNo("of its quota")
            .follow("Disarm NOSPACE…")
            .inspect("action")
            .confirm("Disarm NOSPACE");

        fillUp(client);
        visitor
            .follow("Continue")
            .sees("blocked by the NOSPACE alarm")
            .follow("Usage")
            .press("Measure sizes")
            .sees("History and overhead")
            .picture("usage-full");
        visitor
            .follow("Overview")
            .follow("Free space…")
            .sees("for good", "Then defragment")
            .picture("free-space");
        visitor
            .confirm("Free space")
            .sees("Shrank m", "accepts writes again")
            .picture("free-space-done");
        assertThat(client.connection().endpoints())
            .allMatch(member -> client.connection().status(member).getDbSize() < 1 << 20);

        client.put("key", "accepted again");
        visitor
            .follow("Continue")
            .seesNo("blocked by the NOSPACE alarm")
            .follow("Inspections")
            .follow("Inspect now…")
            .confirm("Inspect prod")
            .sees("Found 0 problems");
        visitor.follow("Continue").sees("consistency", "serves linearizable reads");
      }
    }
  }

  private static void fillUp(Client client) {
    assertThatThrownBy(
            () -> IntStream.range(0, 1000).forEach(i -> client.put("key", "x".repeat(100_000))))
        .hasMessageContaining("space exceeded");
  }

  private static void moveLeader(Visitor visitor, Client client) {
    visitor.follow("Make leader…").sees("Writes pause");
    String title = visitor.page().locator("h1").innerText();
    visitor.confirm(title).follow("Continue");
    long leader = client.connection().status(client.connection().endpoints().get(0)).getLeader();
    assertThat(client.connection().memberList())
        .filteredOn(member -> member.getID() == leader)
        .singleElement()
        .satisfies(
            member -> assertThat(title).isEqualTo("Make " + member.getName() + " the leader"));
  }

  @Test
  void aClusterOfStoresIsCaredForAlikeAndByKeyboardAlone(@TempDir Path folder) throws Exception {
    try (EmbeddedCluster stores = EmbeddedCluster.of(3).folder(folder.resolve("stores")).start();
        Stage stage = new Stage(folder)) {
      Client client = stage.client(stores.endpoints());
      await()
          .atMost(Stage.PATIENCE)
          .ignoreExceptions()
          .until(() -> client.put("/app/key", "value") > 0);
      stage.settings(
          "console: {clusters: {ours: {source: {endpoints: %s}}}}", List.of(stores.endpoints()));
      stage.console();
      try (Visitor visitor = chromium.visit(stage.link())) {
        moveLeader(visitor.follow("ours"), client);
        visitor.sees("This cluster has no backup");
        visitor.follow("Defragment…").confirm("Defragment m1").follow("Continue");
        String newest = Long.toString(client.put("/app/key", "value"));
        PlaywrightAssertions.assertThat(
                visitor.sees("revision " + newest).page().locator("#compact-at"))
            .hasValue(newest);
        visitor.press("Free space…").confirm("Free space").follow("Continue").follow("Keys");

        visitor.sees("app/", "value", "5 B"); // the first level that branches
        visitor.page().keyboard().press("/");
        visitor.page().keyboard().type("PP/k\n");
        visitor.page().waitForURL("**/search?*");
        for (int tabs = 0; visitor.page().locator(".leaf:focus").count() == 0; tabs++) {
          assertThat(tabs).isLessThan(40);
          visitor.page().keyboard().press("Tab");
        }
        visitor.page().keyboard().press("Enter");
        visitor.sees("value").follow("History").sees("version 2");

        for (String page :
            List.of(
                "Changes",
                "Usage",
                "Leases",
                "Users",
                "Inspections",
                "Backups",
                "Migration",
                "Replicas")) {
          assertThat(visitor.follow(page).page().locator(".empty h2").innerText()).isNotBlank();
          visitor.picture("empty-" + page);
        }
        visitor.inspect("empty");
        stores.stop("m3");
        visitor.follow("Overview").sees("No response from m3");
      }
    }
  }

  @Test
  void usersRolesAndLeasesAreShownWithWhoHoldsThem(@TempDir Path folder) throws Exception {
    try (Stage stage = new Stage(folder)) {
      EtcdCluster etcd = stage.etcd("etcd", 1, "--bcrypt-cost=4");
      long lease = stage.client(etcd.member(0).endpoint()).putWithLease("/services/web-1", "up");
      for (String command :
          List.of(
              "user add root:secret",
              "user grant-role root root",
              "role add readers",
              "role grant-permission readers --prefix read /app/",
              "user add <i>web</i>:secret",
              "user grant-role <i>web</i> readers",
              "auth enable")) {
        etcd.etcdctl(command.split(" "));
      }
      Files.writeString(stage.path("password"), "secret\n");
      stage.settings(
          "console: {clusters: {prod: {source: {endpoints: %s, user: root, password-file: FOLDER/password}}}}",
          etcd.endpoints());
      stage.console();
      try (Visitor visitor = chromium.visit(stage.link())) {
        visitor
            .follow("prod")
            .follow("Users")
            .sees("<i>web</i>", "readers", "read /app/*")
            .inspect("users");
        visitor.follow("Leases").sees(Long.toHexString(lease), "/services/web-1").inspect("leases");
      }
    }
  }

  @Test
  void aDelayedStandbyIsRolledForwardAndPromotedWithWhatItLosesInSight(@TempDir Path folder)
      throws Exception {
    try (Stage stage = new Stage(folder)) {
      EtcdCluster cluster = stage.etcd("etcd", 1);
      String from = cluster.member(0).endpoint();
      String url = "http://127.0.0.1:" + FreePorts.take();
      stage.settings(
          """
          clusters:
            prod: {source: {endpoints: %s}, repository: 'file:FOLDER/backups', flush-interval: 100ms}
          console: {clusters: {prod: {replicas: ['%s']}}}
          """,
          from, url);
      stage.agent();
      stage.awaitBackup("backups", 1);
      Standby standby =
          Standby.builder(stage.path("backups").toString())
              .dataDir(stage.path("standby"))
              .listenClientUrls(url)
              .delay(Duration.ofHours(1))
              .build();
      runUntilClosed(stage, standby::run, standby::stop);
      stage.client(from).putWithLease("key/lock", "held");
      long good = stage.client(from).put("key", "good");
      stage.awaitBackup("backups", stage.client(from).deletePrefix("key"));
      stage.console();
      try (Visitor visitor = chromium.visit(stage.link())) {
        visitor.follow("prod").follow("Replicas").sees("standby, delayed by", "no known write");
        visitor
            .follow("Pause…")
            .confirm("Pause the standby")
            .follow("Continue")
            .follow("Replicas")
            .sees("standby, paused", "3 revisions");
        visitor
            .type("Time or revision to roll forward to", Long.toString(good))
            .press("Roll forward…")
            .confirm("Roll forward the standby");
        visitor
            .follow("Continue")
            .follow("Replicas")
            .sees("after revision " + good)
            .inspect("standby");
        visitor
            .follow("Promote…")
            .sees("1 later revision will be lost", "key/lock (released)", "Stop its members first");

        cluster.member(0).kill();

        visitor
            .follow("Overview")
            .sees("o member is responding")
            .follow("Replicas")
            .follow("Promote…")
            .confirm("Promote");
        visitor.follow("Continue").follow("Replicas").sees("It has been promoted");
        assertThat(stage.client(url).get("key")).contains("good");
      }
    }
  }

  @Test
  void aMigrationIsCutOverAndRolledBackBesideAReplica(@TempDir Path folder) throws Exception {
    try (Stage stage = new Stage(folder)) {
      String from = stage.etcd("old", 1).member(0).endpoint();
      String to = stage.store("new").endpoint();
      Client source = stage.client(from);
      source.put("moved", "before");
      MigrationOptions options = migration(stage, from, to);
      stage.migration("migration.yaml", options);
      stage.settings(
          "console: {clusters: {old: {source: {endpoints: %s}, migration: FOLDER/migration.yaml, replicas: [%s]}}}",
          from, startReplica(stage, from));
      stage.console();
      try (Visitor visitor = chromium.visit(stage.link())) {
        visitor
            .follow("old")
            .follow("Replicas")
            .sees("0 revisions", "just now")
            .inspect("replicas");
        visitor
            .follow("Migration")
            .sees("not started", "lodestone migrate run")
            .seesNo("Cut over…");

        Migration migration = Migration.builder(options).build();
        Future<?> running = runUntilClosed(stage, migration::run, migration::stop);
        visitor
            .sees("0 revisions", "Cut over…")
            .inspect("migration")
            .follow("Cut over…")
            .sees("a rollback loses nothing")
            .confirm("Cut over");
        visitor.follow("Continue").sees("HashKV matches", "passed in", "The cutover is done");
        visitor.picture("migration-done");
        visitor
            .follow("Keys")
            .sees("This is the old cluster")
            .picture("keys-old")
            .follow("Migration");
        assertThatThrownBy(() -> source.put("moved", "too late"))
            .isInstanceOf(StoreException.class);

        visitor.follow("Overview").sees("A migration has stopped writes").seesNo("CORRUPT");
        visitor
            .follow("Clusters")
            .sees("migration fence")
            .seesNo("CORRUPT")
            .picture("fleet-fenced")
            .follow("old")
            .follow("Migration");

        stage.client(to).put("moved", "after");
        visitor.follow("Roll back…").confirm("Roll back").follow("Continue").sees("rolled back");
        visitor.follow("Keys").seesNo("This is the old cluster").follow("Migration");
        assertThat(source.get("moved")).contains("after");
        // The run ends by itself once the clients have had their time to return.
        assertThat(running).succeedsWithin(Stage.PATIENCE);
      }
    }
  }

  @Test
  void aFinishedMigrationOffersNoRollbackAndClaimsNoFenceThatIsGone(@TempDir Path folder)
      throws Exception {
    try (Stage stage = new Stage(folder)) {
      EtcdCluster old = stage.etcd("old", 1);
      String from = old.member(0).endpoint();
      stage.client(from).put("moved", "before");
      MigrationOptions options = migration(stage, from, stage.store("new").endpoint());
      stage.migration("migration.yaml", options);
      stage.settings(
          "console: {clusters: {old: {source: {endpoints: %s}, migration: FOLDER/migration.yaml}}}",
          from);
      stage.console();
      Migration migration = Migration.builder(options).build();
      runUntilClosed(stage, migration::run, migration::stop);
      try (Visitor visitor = chromium.visit(stage.link())) {
        visitor.follow("old").follow("Migration").follow("Cut over…").confirm("Cut over");
        visitor.follow("Continue").sees("Roll back…");

        Migration.builder(options).build().finish();
        visitor
            .sees("The migration is finished")
            .seesNo("Roll back…")
            .picture("migration-finished");
        visitor.follow("Overview").sees("A migration has stopped writes");

        old.etcdctl("alarm", "disarm");
        visitor.seesNo("A migration has stopped writes");
      }
    }
  }

  @Test
  void listsLeaseThatIsStillRenewedAtSource(@TempDir Path folder) throws Exception {
    try (Stage stage = new Stage(folder)) {
      String from = stage.etcd("old", 1).member(0).endpoint();
      Client source = stage.client(from);
      LeaseId lease = new LeaseId(source.putWithLease("<b>lock", "held"));
      MigrationOptions options = migration(stage, from, stage.store("new").endpoint());
      stage.migration("migration.yaml", options);
      stage.settings(
          "console: {clusters: {old: {source: {endpoints: %s}, migration: FOLDER/migration.yaml}}}",
          from);
      stage.console();
      Migration migration = Migration.builder(options).build();
      runUntilClosed(stage, migration::run, migration::stop);
      try (Visitor visitor = chromium.visit(stage.link())) {
        visitor.follow("old").follow("Migration").follow("Cut over…").confirm("Cut over");
        await()
            .atMost(Stage.PATIENCE)
            .until(
                () -> {
                  new LeaseCalls(source.connection())
                      .renew(lease, new RetryingCalls(Stage.PATIENCE));
                  return new MigrationDirectory(options.directory())
                      .activity()
                      .flatMap(MigrationActivity::clients)
                      .filter(clients -> clients.renewedLeases() > 0)
                      .isPresent();
                });

        visitor
            .follow("Continue")
            .sees("Still at the source", lease.toString(), "<b>lock", "requests a second");
        Migration.builder(options).build().forceFinish();
      }
    }
  }

  @Test
  void cutsOverWithLockOnlyIfTheHarmIsChecked(@TempDir Path folder) throws Exception {
    try (Stage stage = new Stage(folder)) {
      String from = stage.etcd("old", 1).member(0).endpoint();
      String to = stage.store("new").endpoint();
      Client source = stage.client(from);
      MigrationOptions options =
          migration(stage, from, to, Consent.to(Harm.Kind.CLIENTS_LEFT_BEHIND));
      stage.migration("migration.yaml", options);
      stage.settings(
          "console: {clusters: {old: {source: {endpoints: %s}, migration: FOLDER/migration.yaml}}}",
          from);
      stage.console();
      Migration migration = Migration.builder(options).build();
      runUntilClosed(stage, migration::run, migration::stop);
      try (Visitor visitor = chromium.visit(stage.link())) {
        visitor.follow("old").follow("Migration").sees("Cut over…");
        source.putWithLease("lock", "held");

        // A link accepts nothing, and the console does not rely on the browser's check.
        String plan = "/clusters/old/actions/cutover?accept=two-lock-holders";
        Locator box =
            visitor.open(plan).sees("source has leases").page().getByLabel("I accept this");
        assertThat(box.isChecked()).isFalse();
        visitor.press("Cut over").sees("What this will do");
        box.evaluate("box => box.required = false");
        visitor.press("Cut over").seesNo("What this will do").sees("source has leases");
        source.put("still", "open");

        visitor.open(plan).inspect("harm");
        box.check();
        visitor.confirm("Cut over");
        assertThat(stage.client(to).get("lock")).contains("held");
        assertThatThrownBy(() -> source.put("still", "too late"))
            .isInstanceOf(StoreException.class);
        Migration.builder(options).build().forceFinish();
      }
    }
  }

  private static MigrationOptions migration(Stage stage, String from, String to) {
    // The console and the replica go on watching the source.
    return migration(
        stage, from, to, Consent.to(Harm.Kind.TWO_LOCK_HOLDERS, Harm.Kind.CLIENTS_LEFT_BEHIND));
  }

  private static MigrationOptions migration(Stage stage, String from, String to, Consent consent) {
    return Migration.builder(ClientOptions.of(from), ClientOptions.of(to))
        .directory(stage.path("migration"))
        .toRunning()
        .keepRollback()
        .timeout(Stage.PATIENCE)
        .pollInterval(Duration.ofMillis(200))
        .leaseGrace(Duration.ofSeconds(1))
        .accept(consent)
        .options();
  }

  private static String startReplica(Stage stage, String source) {
    String url = "http://127.0.0.1:" + FreePorts.take();

    Duration often = Duration.ofMillis(500);
    Replica replica =
        Replica.builder(source)
            .dataDir(stage.path("replica"))
            .listenClientUrls(url)
            .pollInterval(often)
            .verifyInterval(often)
            .readOnly()
            .build();
    runUntilClosed(stage, replica::run, replica::stop);
    return url;
  }

  private interface Work {
    void run() throws IOException, InterruptedException;
  }

  @CanIgnoreReturnValue
  private static Future<?> runUntilClosed(Stage stage, Work work, Runnable stop) {
    ExecutorService thread = Executors.newSingleThreadExecutor();
    Future<?> running =
        thread.submit(
            () -> {
              work.run();
              return work;
            });
    thread.shutdown();
    stage.closeLater(
        () -> {
          stop.run();
          assertThat(running).succeedsWithin(Stage.PATIENCE);
        });
    return running;
  }
}
