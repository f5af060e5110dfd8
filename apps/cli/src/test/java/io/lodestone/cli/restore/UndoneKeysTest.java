package io.lodestone.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.etcdserverpb.DeleteRangeRequest;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.backup.Backup;
import io.lodestone.cli.Cli;
import io.lodestone.cli.process.ExitCodes;
import io.lodestone.repository.source.Undo;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Draws accidents amid other work, in a backup with a damaged old object. After each undo it judges
 * the whole keyspace: the set is back, and nothing else has changed.
 */
@NullMarked
@Tag("slow")
final class UndoneKeysTest {
  private static final long SEED = Long.getLong("lodestone.deletions.seed", 1);
  private static final int ROUNDS = Integer.getInteger("lodestone.deletions.rounds", 8);

  @TempDir Path folder;
  private final Random random = new Random(SEED);
  private EtcdCluster etcd;
  private KVGrpc.KVBlockingStub kv;
  private PausableAgent agent;
  private int nextId;

  private enum Accident {
    PART_OF_PREFIX,
    AFTER_ANOTHER_DELETION,
    INTERLEAVED_LOOPS,
    TRANSACTION
  }

  /**
   * What an undo must do.
   *
   * @param back the set, with the values to restore
   * @param gone keys that the accident has created
   */
  private record Expected(Undo undo, Map<String, String> back, List<String> gone) {}

  @BeforeEach
  void start() throws Exception {
    etcd =
        EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd"))
            .flags("--unsafe-no-fsync")
            .start();
    kv = KVGrpc.newBlockingStub(etcd.channel(0));
    fill("/billing/", 30);
    damageOldObject(repository());
    agent = new PausableAgent(endpoint(), repository(), this::revision, random);
  }

  @AfterEach
  void stop() throws Exception {
    try {
      agent.close();
    } finally {
      etcd.close();
    }
  }

  private Backup backup(String repository) {
    return Backup.of(endpoint(), repository)
        .clock(Clock.offset(Clock.systemUTC(), Duration.ofDays(-2)));
  }

  private void damageOldObject(String repository) throws Exception {
    backup(repository).untilCaughtUp().run();
    List<Path> known = files(repository);
    fill("/old/", 200);
    backup(repository).untilCaughtUp().run();
    Path object =
        files(repository).stream()
            .filter(file -> !known.contains(file))
            .max(Comparator.comparingLong(file -> file.toFile().length()))
            .orElseThrow();
    put("/old/last");
    backup(repository).untilCaughtUp().run();
    etcd.etcdctl("compact", Long.toString(revision()));
    backup(repository).snapshot().run();
    byte[] bytes = Files.readAllBytes(object);
    bytes[bytes.length / 2] ^= 1;
    Files.delete(object);
    Files.write(object, bytes);
  }

  private List<Path> files(String repository) throws IOException {
    try (Stream<Path> all = Files.walk(Path.of(repository))) {
      return all.filter(Files::isRegularFile).toList();
    }
  }

  @Test
  @Tag("ci")
  void bringsBackTheSetAndChangesNothingElse() throws Exception {
    for (int round = 0; round < ROUNDS; round++) {
      Accident accident = Accident.values()[round % Accident.values().length];
      String root = "/app" + round + "/";
      String other = "/other" + round + "/";
      fill(root, 40);
      fill(other, 20);
      agent.maybeToggle();
      Expected expected = cause(accident, root, other);
      agent.maybeToggle();
      put(pick(root, expected));
      put(pick(other, expected));
      delete(pick(other, expected));
      List<String> set = List.copyOf(expected.back.keySet());
      put(set.get(0), expected.back.getOrDefault(set.get(0), "")); // as after an interruption
      boolean rewritten = random.nextBoolean();
      if (rewritten) {
        expected.back.put(set.get(1), put(set.get(1)));
      }
      agent.catchUp();
      Map<String, String> whole = read("");
      whole.putAll(expected.back);
      expected.gone.forEach(whole::remove);

      for (int attempt = 0; attempt < 2; attempt++) {
        Cli.Outcome done =
            attempt == 0 ? undo(accident, root, expected) : undoByName(accident, root, expected);

        String story = "seed %s, round %s, %s:%n%s".formatted(SEED, round, accident, done.err());
        assertThat(read("")).as(story).isEqualTo(whole);
        assertThat(done.exitCode())
            .as(story)
            .isEqualTo(rewritten ? ExitCodes.DAMAGE : ExitCodes.DONE);
        assertThat(done.err().contains("1 key kept with a newer value: " + set.get(1)))
            .as(story)
            .isEqualTo(rewritten);
        agent.catchUp();
      }
    }
  }

  @Test
  void reportsHistoryThatDamageMayHaveCut() {
    Cli.Outcome history = Cli.run("backup", "history", "/old/130", "--repository", repository());

    assertThat(history.exitCode()).isEqualTo(ExitCodes.DAMAGE);
    assertThat(history.err()).contains("versions of /old/130 may be missing");
  }

  @Test
  void reportsDamageOnlyIfItMayHideDependents() throws Exception {
    putConfigMap("owner", "");
    putConfigMap("owned", "{'apiVersion':'v1','kind':'ConfigMap','name':'owner','uid':'owner'}");
    String damagedLater = folder.resolve("second").toString();
    backup(damagedLater).untilCaughtUp().run();
    delete("/registry/configmaps/shop/owner");
    String at = "--at=" + Undo.ofDeletions(revision(), revision());
    delete("/registry/configmaps/shop/owned");
    agent.catchUp();
    String get = "backup get configmaps/owner -n shop --for-apply --repository";

    assertThat(Cli.run(Cli.words(get, repository(), at)).succeeded().out()).contains("name: owned");

    damageOldObject(damagedLater);
    Cli.Outcome doubtful = Cli.run(Cli.words(get, damagedLater, at));

    assertThat(doubtful.exitCode()).isEqualTo(ExitCodes.FAILED);
    assertThat(doubtful.err()).contains("may hide what became of the objects that these owned");
    assertThat(doubtful.out()).contains("name: owner");
  }

  private void putConfigMap(String name, String owner) {
    String json =
        "{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':'%s','namespace':'shop',"
            + "'uid':'%s','creationTimestamp':'2026-11-01T00:00:00Z','ownerReferences':[%s]}}";
    put("/registry/configmaps/shop/" + name, json.formatted(name, name, owner).replace('\'', '"'));
  }

  private Expected cause(Accident accident, String root, String other) {
    if (accident == Accident.AFTER_ANOTHER_DELETION) {
      keys(root).subList(0, 25).forEach(this::delete);
      fill(root, 20);
    }
    long first = revision() + 1;
    Map<String, String> before = read("");
    Map<String, String> back = new TreeMap<>();
    if (accident == Accident.TRANSACTION) {
      List<String> touched =
          List.of(keys(root).get(0), keys(root).get(1), keys(other).get(0), keys(other).get(1));
      String created = "/flags/" + nextId++;
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      txn.addSuccessBuilder().getRequestPutBuilder().setKey(bytes(created));
      for (int i = 0; i < touched.size(); i++) {
        back.put(touched.get(i), before.get(touched.get(i)));
        if (i % 2 == 0) {
          txn.addSuccessBuilder().getRequestDeleteRangeBuilder().setKey(bytes(touched.get(i)));
        } else {
          txn.addSuccessBuilder()
              .getRequestPutBuilder()
              .setKey(bytes(touched.get(i)))
              .setValue(bytes("wrong"));
        }
      }
      var unused = kv.txn(txn.build());
      return new Expected(Undo.ofChanges(first, first), back, List.of(created));
    }
    List<String> lost = keys(root).subList(0, 10 + random.nextInt(15));
    lost.forEach(key -> back.put(key, before.get(key)));
    for (int i = 0; i < lost.size(); i++) {
      if (i == lost.size() / 2) {
        String last = lost.get(lost.size() - 1);
        back.put(last, put(last));
      }
      if (accident == Accident.INTERLEAVED_LOOPS && i % 3 == 1) {
        delete(keys(other).get(0));
      }
      delete(lost.get(i));
    }
    return new Expected(Undo.ofDeletions(first, revision()), back, List.of());
  }

  /** Names no point where a prefix should do, and else pastes the right candidate's command. */
  private Cli.Outcome undo(Accident accident, String root, Expected expected) {
    if (accident == Accident.TRANSACTION) {
      return undoByName(accident, root, expected);
    }
    Map<String, String> before = read("");
    Cli.Outcome vague = restore("--prefix", root);
    if (accident != Accident.AFTER_ANOTHER_DELETION) {
      return vague;
    }
    assertThat(vague.exitCode()).as(vague.err()).isEqualTo(ExitCodes.FAILED);
    assertThat(vague.err()).contains("25 keys below " + root, "'" + expected.undo + "'");
    assertThat(read("")).isEqualTo(before);
    String quoted = " '" + expected.undo + "'";
    String line = vague.err().lines().filter(one -> one.endsWith(quoted)).findFirst().orElseThrow();
    String words = line.substring("  lodestone ".length(), line.length() - quoted.length());
    return Cli.run(Cli.words(words, expected.undo.toString()));
  }

  private Cli.Outcome undoByName(Accident accident, String root, Expected expected) {
    String at = "--at=" + expected.undo;
    return accident == Accident.INTERLEAVED_LOOPS ? restore(at, "--prefix", root) : restore(at);
  }

  private Cli.Outcome restore(String... more) {
    return Cli.run(
        Cli.words(
            "restore keys --repository " + repository() + " --endpoints " + endpoint(), more));
  }

  private String endpoint() {
    return etcd.endpoints().get(0);
  }

  private String repository() {
    return folder.resolve("repository").toString();
  }

  private void fill(String prefix, int count) {
    for (int i = 0; i < count; i++) {
      put(prefix + nextId++);
    }
  }

  /** Returns a key outside of the set. */
  private String pick(String prefix, Expected expected) {
    List<String> keys = keys(prefix);
    keys.removeAll(expected.back.keySet());
    return keys.get(random.nextInt(keys.size()));
  }

  private List<String> keys(String prefix) {
    return new ArrayList<>(read(prefix).keySet());
  }

  private String put(String key) {
    String value = Long.toHexString(random.nextLong());
    put(key, value);
    return value;
  }

  private void put(String key, String value) {
    var unused = kv.put(PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).build());
  }

  private void delete(String key) {
    var unused = kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(bytes(key)).build());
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
