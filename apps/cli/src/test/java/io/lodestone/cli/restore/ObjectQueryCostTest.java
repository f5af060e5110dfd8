package io.lodestone.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lodestone.cli.Cli;
import io.lodestone.cli.Lodestone;
import io.lodestone.cli.WrittenBackup;
import io.lodestone.cli.option.KubernetesStorageOptions;
import io.lodestone.cli.option.ObjectQueryOptions;
import io.lodestone.kubernetes.backup.ClusterObjects;
import io.lodestone.kubernetes.backup.KubernetesObject;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.contents.BackupContents;
import io.lodestone.repository.objects.ForwardingStore;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.objects.StoredObject;
import io.lodestone.repository.storage.Repository;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.JavaProgram;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Requests and memory of queries in a large backup with an hour of changes. The long form has
 * {@code -Dlodestone.objects.keys=1000000}, and so 100,000 changes.
 */
@Tag("slow")
final class ObjectQueryCostTest {
  private static final Logger LOG = LoggerFactory.getLogger(ObjectQueryCostTest.class);
  private static final int KEYS = Integer.getInteger("lodestone.objects.keys", 20_000);
  private static final int CHANGES = KEYS / 10;
  private static final int ENTRIES = 100;

  @TempDir static Path folder;
  private static Path repository;
  private static long base;

  @BeforeAll
  static void write() throws Exception {
    repository = folder.resolve("repository");
    try (WrittenBackup backup =
        new WrittenBackup(repository, Duration.ofHours(1).dividedBy(CHANGES))) {
      for (String version : List.of("v1.", "v1.resource.k8s.io")) {
        backup.put(
            "/registry/apiregistration.k8s.io/apiservices/" + version,
            WrittenBackup.stored("{'apiVersion':'apiregistration.k8s.io/v1','kind':'APIService'}"));
      }
      Random random = new Random(40);
      for (int i = 0; i < KEYS + CHANGES; i++) {
        backup.put(key(i % KEYS), deployment(i % KEYS, random));
        if (i + 1 == KEYS) {
          base = backup.commit();
        } else if (i >= KEYS && (i + 1) % (CHANGES / ENTRIES) == 0) {
          backup.commit();
        }
      }
    }
  }

  /** The key is looked up without a cache, and with a search for the newest revision of its own. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anObjectCostsNoMoreRequestsThanItsBareKey(boolean changedLast) throws Exception {
    int number = changedLast ? CHANGES - 1 : KEYS / 2;
    RequestCounter store = new RequestCounter(ObjectStores.open(repository.toString()));
    try (Repository opened = Repository.open(store)) {
      Lineage lineage = opened.lineages().get(0);
      BackupContents bare = new BackupContents(opened, lineage, folder);
      store.requests.set(0);
      assertThat(bare.get(ByteString.copyFromUtf8(key(number)), bare.newestRevision())).isPresent();
      int ofKey = store.requests.getAndSet(0);

      BackupContents contents = new BackupContents(opened.withReadCache(), lineage, folder);
      List<KubernetesObject> found = new ArrayList<>();
      try (ClusterObjects cluster =
          new KubernetesStorageOptions().backup(contents).at(contents.newest())) {
        cluster.list(
            new ObjectQueryOptions()
                .query(List.of("deploy/web-" + number))
                .resolve(cluster.customTypes()),
            found::add);
      }

      LOG.atInfo()
          .addKeyValue("changedLast", changedLast)
          .addKeyValue("ofKey", ofKey)
          .addKeyValue("ofObject", store.requests)
          .log("requests");
      assertThat(found).singleElement().matches(object -> object.value().readable());
      assertThat(store.requests).hasValueLessThanOrEqualTo(ofKey);
    }
  }

  @Test
  void aDiffOfTheHourFitsIntoTheProgramsHeap() throws Exception {
    List<String> command =
        JavaProgram.command(
            Lodestone.class,
            List.of("-Xmx112m"),
            Cli.words("backup diff --kubernetes --from " + base, "--repository=" + repository));
    try (ChildProcess diff = ChildProcess.start(command, Map.of(), folder.resolve("diff"))) {
      assertThat(diff.waitFor(300)).isZero();
      assertThat(
              diff.output()
                  .lines()
                  .filter(line -> line.endsWith("(spec.template.spec.containers[name=web].image)")))
          .hasSize(CHANGES);
    }
  }

  private static String key(int number) {
    return "/registry/deployments/default/web-" + number;
  }

  private static ByteString deployment(int number, Random random) throws IOException {
    byte[] digest = new byte[64];
    random.nextBytes(digest);
    return WrittenBackup.stored(
        "{'apiVersion':'apps/v1','kind':'Deployment','metadata':{'name':'web-"
            + number
            + "','annotations':{'note':'"
            + "text ".repeat(160)
            + "'}},'spec':{'template':{'metadata':{'creationTimestamp':null},'spec':{'containers':[{'name':'web','image':'web@sha512:"
            + HexFormat.of().formatHex(digest)
            + "'}]}}}}");
  }

  private static final class RequestCounter extends ForwardingStore {
    final AtomicInteger requests = new AtomicInteger();

    RequestCounter(ObjectStore store) {
      super(store);
    }

    @Override
    public InputStream read(String name, long offset, long length) throws IOException {
      requests.incrementAndGet();
      return super.read(name, offset, length);
    }

    @Override
    public Iterator<StoredObject> list(String prefix, String startAfter) throws IOException {
      requests.incrementAndGet();
      return super.list(prefix, startAfter);
    }
  }
}
