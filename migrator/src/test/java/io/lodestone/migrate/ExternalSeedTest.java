package io.lodestone.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.etcdfile.member.ClusterSpec;
import io.lodestone.migrate.directory.MigrationDirectory;
import io.lodestone.migrate.seed.EmptyMember;
import io.lodestone.migrate.seed.ExternalSeed;
import io.lodestone.migrate.seed.MemberSeed;
import io.lodestone.migrate.seed.SeedPoint;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.SecuredEtcd;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members that were seeded separately, and run without the flags for lease checkpoints. */
@Tag("slow")
@NullMarked
final class ExternalSeedTest {
  @Test
  void releasesSeededLeasesAtFinish(@TempDir Path folder) throws Exception {
    EtcdCluster.Plan plan = SecuredEtcd.of(EtcdRelease.of("3.5"), folder.resolve("new")).members(3);
    try (EtcdCluster source =
        SecuredEtcd.of(EtcdRelease.of("3.5"), folder.resolve("old")).start()) {
      String lease = source.etcdctl("lease", "grant", "900").split(" ", 3)[1];
      source.etcdctl("put", "lock", "held", "--lease=" + lease);
      MigrationOptions options =
          Move.options(
              source.endpoints(),
              plan.endpoints(),
              folder.resolve("migration"),
              Optional.empty(),
              true);
      ExternalSeed seed = new ExternalSeed(options);
      SeedPoint point = SeedPoint.of(options.source());
      seed.complete(point.revision());
      assertThat(new MigrationDirectory(options.directory()).entriesIfBegun())
          .as("a lost journal")
          .isEmpty();

      seed.begin();
      ClusterSpec cluster = Move.seed(plan.peerUrls(), folder).cluster();
      Set<String> fingerprints = new HashSet<>();
      for (String name : plan.peerUrls().keySet()) {
        source.etcdctl("put", name, "written after the point");
        DestinationSeed target = new NewEtcdDirectories(cluster, Map.of(name, plan.dataDir(name)));
        fingerprints.add(
            new MemberSeed(point, new EmptyMember(List.of()))
                .write(options.source(), target, folder)
                .orElseThrow());
      }
      assertThat(fingerprints).hasSize(1);
      seed.complete(point.revision());

      try (EtcdCluster destination = plan.start()) {
        assertThat(destination.etcdctl("lease", "timetolive", lease))
            .containsPattern("remaining\\(\\d{9}s");
        Migration.builder(options).build().run();

        assertThat(destination.etcdctl("get", "m3")).contains("after the point");
        assertThat(destination.etcdctl("lease", "timetolive", "--keys", lease))
            .contains("lock")
            .containsPattern("remaining\\(\\d{3}s");
      }
    }
  }
}
