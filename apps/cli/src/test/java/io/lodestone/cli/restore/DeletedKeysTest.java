package io.lodestone.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.etcdserverpb.DeleteRangeRequest;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.LeaseGrantRequest;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.api.etcdserverpb.LeaseRevokeRequest;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.cli.Cli;
import io.lodestone.client.ClientOptions;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.restore.BackupPoint;
import io.lodestone.restore.BackupRepository;
import io.lodestone.restore.Restore;
import io.lodestone.restore.RestoreSource;
import io.lodestone.restore.keys.KeyRestoreRules;
import io.lodestone.restore.keys.KeySelection;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Deletes keys that are laid out as APISIX's are, and compares what {@code restore keys} returns.
 */
@Tag("slow")
final class DeletedKeysTest {
  private static final long SEED = Long.getLong("lodestone.deletions.seed", 1);
  private static final int ROUNDS = Integer.getInteger("lodestone.deletions.rounds", 6);
  private static final List<String> KINDS = List.of("routes", "upstreams", "consumers");

  @TempDir Path folder;
  private final Random random = new Random(SEED);
  private EtcdCluster etcd;
  private KVGrpc.KVBlockingStub kv;
  private PausableAgent agent;
  private int nextId;

  private enum Accident {
    ONE_REQUEST,
    LOOP,
    LOOP_OVER_ROUTES
  }

  @BeforeEach
  void start() throws Exception {
    etcd = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd")).start();
    kv = KVGrpc.newBlockingStub(etcd.channel(0));
    agent = new PausableAgent(etcd.endpoints().get(0), repository(), this::revision, random);
  }

  @AfterEach
  void stop() throws Exception {
    try {
      agent.close();
    } finally {
      etcd.close();
    }
  }

  @Test
  @Tag("ci")
  void restoresEachKeyAsItLastWas() throws Exception {
    for (int round = 0; round < ROUNDS; round++) {
      Accident accident = Accident.values()[round % Accident.values().length];
      String root = "/apisix" + round + "/";
      fill(root, 25);
      for (int step = 0; step < 3; step++) {
        agent.maybeToggle();
        delete(pick(root)); // on purpose
        put(root + "routes/" + nextId++, 0);
        put(pick(root), 0);
      }
      Map<String, String> expected = new TreeMap<>(read(root));
      delete(accident, root, expected);
      expireLeasedKeys(root);
      fill("/other" + round + "/", 25);
      deletePrefix("/other" + round + "/");
      agent.catchUp();
      if (random.nextBoolean()) {
        agent.merge();
      }

      String point =
          accident == Accident.LOOP_OVER_ROUTES ? "the last mass deletion" : "the last deletion";
      Cli.Outcome done =
          read(root).isEmpty() && random.nextBoolean()
              ? restore("--prefix", root)
              : restore("--prefix", root, "--at", "before " + point);

      assertThat(read(root))
          .as("seed %d, round %d, %s:%n%s", SEED, round, accident, done.err())
          .isEqualTo(expected);
      assertThat(done.err()).contains("before the deletion of", "the backup ends at revision");
    }
  }

  private void delete(Accident accident, String root, Map<String, String> expected)
      throws Exception {
    if (accident == Accident.ONE_REQUEST) {
      deletePrefix(root);
      return;
    }
    List<String> keys =
        new ArrayList<>(read(accident == Accident.LOOP ? root : root + "routes/").keySet());
    Collections.shuffle(keys, random);
    int pause = random.nextInt(keys.size());
    for (int i = 0; i < keys.size(); i++) {
      if (i == pause) {
        agent.maybeToggle();
      }
      if (i == keys.size() / 2) {
        String changed = keys.get(keys.size() - 1);
        expected.put(changed, put(changed, 0));
      }
      delete(keys.get(i));
    }
  }

  @Test
  void restoresNamedKeysFromTheirOwnDeletions() throws Exception {
    put("/a", 0);
    put("/b", 0);
    String a = put("/a", 0);
    delete("/a");
    String b = put("/b", 0);
    delete("/b");
    String c = put("/c", 0);
    agent.catchUp();
    delete("/c");
    agent.merge();

    Cli.Outcome done = restore("/a", "/b");

    assertThat(read("/")).isEqualTo(Map.of("/a", a, "/b", b));
    assertThat(done.err()).contains("before the deletion of /a", "before the deletion of /b");
    agent.catchUp();
    assertThat(
            Cli.run(
                    "backup",
                    "get",
                    "/c",
                    "--at=before the last deletion",
                    "--repository",
                    repository())
                .out())
        .contains(c);
  }

  @Test
  void findsDeletionFromBeforeTheAgentsFirstBase() {
    fill("/apisix/", 5);
    Map<String, String> expected = read("/apisix/");
    expected.keySet().forEach(this::delete);
    String late =
        " --repository " + folder.resolve("late") + " --endpoints " + etcd.endpoints().get(0);
    Cli.run(Cli.words("backup snapshot" + late)).succeeded();

    Cli.run(Cli.words("restore keys --prefix /apisix/" + late)).succeeded();

    assertThat(read("/apisix/")).isEqualTo(expected);
  }

  /** The operator chooses the point, and a Job restores it later. */
  @Test
  void restoresLocatedDeletionAlthoughAnotherHasFollowed() throws Exception {
    put("/apisix/a", 0);
    put("/apisix/b", 0);
    put("/apisix/c", 0);
    Map<String, String> expected = read("/apisix/");
    delete("/apisix/a");
    delete("/apisix/b");
    expected.put("/apisix/c", put("/apisix/c", 0));
    delete("/apisix/c");
    agent.catchUp();
    KeySelection keys = KeySelection.prefix("/apisix/");
    BackupRepository backup = RestoreSource.repository(repository());
    BackupPoint point =
        backup.locateKeys(keys, KeyRestoreRules.MISSING_ONLY, RecoveryTarget.NEWEST, warning -> {});
    fill("/apisix/", 20);
    deletePrefix("/apisix/");
    agent.catchUp();

    Restore.from(backup)
        .at(point.revision())
        .keys(keys)
        .into(ClientOptions.of(etcd.endpoints().get(0)))
        .asLocated(RecoveryTarget.NEWEST, point.revision() + point.leftOutRevisions())
        .run();

    assertThat(read("/apisix/")).isEqualTo(expected);
  }

  @Test
  void saysHowFarBehindEachAnswerIs() {
    put("/a", 0);
    agent.catchUp();

    for (String query : List.of("get /a", "history /a", "export", "diff --from 1")) {
      assertThat(Cli.run(Cli.words("backup " + query, "--repository", repository())).err())
          .as(query)
          .containsOnlyOnce("the backup ends at revision 2, 2");
    }
  }

  @Test
  void leadsFromWrongGuessesToTheRightCommand() {
    assertThat(Cli.run("restore", "ns/shop").err()).contains("lodestone restore objects");
    assertThat(Cli.run("undelete", "ns/shop").err()).contains("lodestone restore --help");
    assertThat(Cli.run(arguments("/a", "--at", "before it broke")).err())
        .contains("'before the last deletion'");
  }

  @Test
  void failsForKeyThatNeverExisted() {
    put("/a", 0);
    agent.catchUp();

    Cli.Outcome outcome = Cli.run(arguments("/typo"));

    assertThat(outcome.exitCode()).isEqualTo(1);
    assertThat(outcome.err()).contains("there is no key /typo");
  }

  @Test
  void bringsBackDeletedPartOfPrefix() {
    fill("/apisix/", 3);
    Map<String, String> expected = read("/apisix/");
    delete(pick("/apisix/"));
    agent.catchUp();

    restore("--prefix", "/apisix/");

    assertThat(read("/apisix/")).isEqualTo(expected);
  }

  @Test
  void listsNewestStateAndDeletionIfBackupHasOnlyHalfOfIt() throws Exception {
    fill("/apisix/", 20);
    List<String> routes = List.copyOf(read("/apisix/routes/").keySet());
    long first = revision() + 1;
    routes.subList(0, 10).forEach(this::delete);
    agent.catchUp();
    agent.merge();
    routes.subList(10, 20).forEach(this::delete);

    Cli.Outcome outcome = Cli.run(arguments("--prefix", "/apisix/"));

    assertThat(outcome.exitCode()).isEqualTo(1);
    assertThat(outcome.err()).contains("newest state, with 10 keys", "before deletion " + first);
    assertThat(read("/apisix/routes/")).isEmpty();
  }

  @Test
  void takesNewestStateIfBackupHasNotSeenTheDeletion() throws Exception {
    fill("/apisix/", 20);
    delete(pick("/apisix/")); // on purpose
    Map<String, String> expected = read("/apisix/");
    agent.catchUp();
    agent.merge();
    deletePrefix("/apisix/routes/");

    restore("--prefix", "/apisix/");
    Cli.Outcome repeated = Cli.run(arguments("--prefix", "/apisix/"));

    assertThat(repeated.err()).contains("the backup is behind", "before deletion ");

    assertThat(read("/apisix/")).isEqualTo(expected);
  }

  private Cli.Outcome restore(String... more) {
    return Cli.run(arguments(more)).succeeded();
  }

  private String[] arguments(String... more) {
    return Cli.words(
        "restore keys --repository " + repository() + " --endpoints " + etcd.endpoints().get(0),
        more);
  }

  private String repository() {
    return folder.resolve("repository").toString();
  }

  private void fill(String root, int routes) {
    for (String kind : KINDS) {
      for (int i = 0; i < (kind.equals("routes") ? routes : 3); i++) {
        put(root + kind + "/" + nextId++, 0);
      }
    }
  }

  /** APISIX's gateways register themselves under leases. */
  private void expireLeasedKeys(String root) {
    LeaseGrpc.LeaseBlockingStub leases = LeaseGrpc.newBlockingStub(etcd.channel(0));
    long lease = leases.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build()).getID();
    for (int i = 0; i < 25; i++) {
      put(root + "data_plane/server_info/" + i, lease);
    }
    var unused = leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());
  }

  private String pick(String root) {
    List<String> keys = List.copyOf(read(root + "routes/").keySet());
    return keys.get(random.nextInt(keys.size()));
  }

  private String put(String key, long lease) {
    String value = "{\"update_time\":" + random.nextLong() + "}";
    var unused =
        kv.put(
            PutRequest.newBuilder()
                .setKey(bytes(key))
                .setValue(bytes(value))
                .setLease(lease)
                .build());
    return value;
  }

  private void delete(String key) {
    var unused = kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(bytes(key)).build());
  }

  private void deletePrefix(String prefix) {
    KeyRange range = KeyRange.prefix(bytes(prefix));
    var unused =
        kv.deleteRange(
            DeleteRangeRequest.newBuilder().setKey(range.start()).setRangeEnd(range.end()).build());
  }

  private Map<String, String> read(String prefix) {
    KeyRange range = KeyRange.prefix(bytes(prefix));
    Map<String, String> keys = new TreeMap<>();
    kv.range(RangeRequest.newBuilder().setKey(range.start()).setRangeEnd(range.end()).build())
        .getKvsList()
        .forEach(row -> keys.put(row.getKey().toStringUtf8(), row.getValue().toStringUtf8()));
    return keys;
  }

  private long revision() {
    return kv.range(RangeRequest.newBuilder().setKey(bytes("a")).build()).getHeader().getRevision();
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }
}
