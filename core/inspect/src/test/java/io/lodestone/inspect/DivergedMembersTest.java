package io.lodestone.inspect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import io.lodestone.client.ClientOptions;
import io.lodestone.etcdfile.db.SnapshotFileSource;
import io.lodestone.etcdfile.member.ClusterSpec;
import io.lodestone.etcdfile.member.MemberDirectorySink;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.inspect.InspectionFinding.Verdict;
import io.lodestone.revisions.RevisionSink;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StoreImportOptions;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three members of stock etcd that have applied the same log to databases of which one holds three
 * keys more.
 */
@Timeout(120)
@Tag("slow")
final class DivergedMembersTest {
  private static final EtcdRelease RELEASE = EtcdRelease.of("3.5");
  private static final String ODD = "m2";

  @TempDir Path folder;
  private EtcdCluster.Plan plan;

  @BeforeEach
  void writeDirectories() throws Exception {
    Path fewer = folder.resolve("fewer.db");
    Path more = folder.resolve("more.db");
    try (EtcdCluster origin = EtcdCluster.of(RELEASE, folder.resolve("origin")).start()) {
      origin.etcdctl("snapshot", "save", fewer.toString());
      for (String key : List.of("x1", "x2", "x3")) {
        origin.etcdctl("put", key, "value");
      }
      origin.etcdctl("snapshot", "save", more.toString());
    }
    plan = EtcdCluster.of(RELEASE, folder.resolve("members")).members(3);
    Path others = Files.createDirectories(folder.resolve("others"));
    restore(fewer, folder.resolve("members"));
    restore(more, others);
    Files.move(plan.dataDir(ODD), folder.resolve("unused"));
    Files.move(others.resolve(ODD), plan.dataDir(ODD));
  }

  private void restore(Path snapshot, Path to) throws Exception {
    List<MemberSpec> members = new ArrayList<>();
    Map<String, Path> directories = new LinkedHashMap<>();
    plan.peerUrls()
        .forEach(
            (name, url) -> {
              members.add(new MemberSpec(name, List.of(url)));
              directories.put(name, to.resolve(name));
            });
    Files.createDirectories(to);
    try (RevisionSink sink =
            new MemberDirectorySink(
                new ClusterSpec(plan.token(), members), directories, StoreImportOptions.EXACT);
        RevisionStream stream = new SnapshotFileSource(snapshot).openAtBase(Reason.INITIAL)) {
      for (StreamItem item = stream.next(); !(item instanceof End); item = stream.next()) {
        sink.accept(item);
      }
      long unused = sink.commit();
    }
  }

  private List<InspectionFinding> inspect(List<String> endpoints) throws Exception {
    return new ConsistencyInspection(
            ClientOptions.of(endpoints.toArray(String[]::new)),
            Files.createTempDirectory(folder, "work"),
            Long.MAX_VALUE)
        .inspect();
  }

  private static List<InspectionFinding> withoutSnapshots(ClientOptions options) throws Exception {
    return ClusterInspections.withConsistency(2L << 30, 1 << 20)
        .run(options, Clock.systemUTC())
        .entries()
        .stream()
        .filter(entry -> entry.inspection().equals("consistency"))
        .map(InspectionRun.Entry::finding)
        .toList();
  }

  private static void assertTheOddOneIsNamed(
      List<InspectionFinding> seen, String odd, String... keys) {
    assertThat(seen).hasSize(2);
    assertThat(seen)
        .filteredOn(line -> line.verdict() == Verdict.PROBLEM)
        .singleElement()
        .satisfies(
            line -> {
              assertThat(line.subject()).startsWith("http://" + odd + " and ");
              assertThat(line.seen()).asInstanceOf(STRING).contains(keys);
            });
  }

  @Test
  void theOneThatDiffersIsFoundWithItsKeysInAnyOrder() throws Exception {
    try (EtcdCluster cluster = plan.start()) {
      String odd = cluster.member(1).endpoint();
      List<String> endpoints = new ArrayList<>(cluster.endpoints());
      for (int i = 0; i < endpoints.size(); i++) {
        assertTheOddOneIsNamed(inspect(endpoints), odd, "x1", "x2", "x3", "revision 4");
        Collections.rotate(endpoints, 1);
      }
      assertThat(inspect(List.of(odd, cluster.endpoints().get(0))))
          .singleElement()
          .satisfies(line -> assertThat(line.seen()).contains("x1", "x2", "x3"));

      ClientOptions options = ClientOptions.of(endpoints.toArray(String[]::new));
      InspectionRun run =
          ClusterInspections.withConsistency(2L << 30, 1 << 20).run(options, Clock.systemUTC());
      assertThat(run.differingMembers()).hasValue(1);
      assertThat(run.count(Verdict.PROBLEM)).isOne();

      assertTheOddOneIsNamed(withoutSnapshots(options), odd, "x1, x2, x3", "revision 4");

      cluster.etcdctl("put", "later", "value");
      assertTheOddOneIsNamed(withoutSnapshots(options), odd, "later, x1, x2, x3");
      assertTheOddOneIsNamed(inspect(endpoints), odd, "x1", "x2", "x3");

      cluster.member(0).kill();
      assertThat(inspect(endpoints))
          .anySatisfy(line -> assertThat(line.seen()).contains("x1", "x2", "x3"))
          .anySatisfy(line -> assertThat(line.seen()).contains("was not compared"));
    }
  }
}
