package io.lodestone.cli.production;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lodestone.cli.Cli;
import io.lodestone.sandbox.EtcdMember;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.production.ProductionCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A diverged member in a cluster with mutual TLS and authentication. */
@Tag("slow")
final class DivergedProductionMemberTest {
  @TempDir Path folder;

  @Test
  void findsMajorityThroughAdvertisedUrls() throws Exception {
    try (ProductionCluster cluster = new ProductionCluster(EtcdRelease.of("3.5.16"), folder)) {
      cluster.grow();
      cluster.etcdctl("put", "price", "price-is-right");
      EtcdMember odd = cluster.member(0);
      Path database = odd.dataDir().resolve("member/snap/db");
      await().until(() -> read(database).contains("price-is-right"));
      odd.close();
      Files.writeString(
          database, read(database).replace("is-right", "is-wrong"), StandardCharsets.ISO_8859_1);
      odd.start();
      String endpoint = "--endpoints=" + cluster.endpoints().get(0);
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> withTls(cluster, "inspect", "health", endpoint).exitCode() == 0);
      String repository = "--repository=" + folder.resolve("backups");

      assertThat(withTls(cluster, "backup", "snapshot", endpoint, repository).exitCode()).isZero();

      assertThat(Cli.run("backup", "get", "price", repository).out()).contains("price-is-right");
      assertThat(Cli.run("backup", "list", repository).err()).contains("member m1");
    }
  }

  private static Cli.Outcome withTls(ProductionCluster cluster, String... words) {
    return Cli.run(
        Stream.concat(Stream.of(words), cluster.tlsFlags("--").stream()).toArray(String[]::new));
  }

  private static String read(Path file) throws IOException {
    return Files.readString(file, StandardCharsets.ISO_8859_1);
  }
}
