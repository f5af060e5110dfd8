package io.lodestone.backup.notify;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.backup.config.NotifySettings;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.repair.RepairNote;
import io.lodestone.tls.ReloadingSecret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
final class RepairReportsTest {
  private static final RepairNote NOTE =
      new RepairNote(Instant.parse("2027-01-15T08:00:00Z"), "m1 was repaired");

  @TempDir Path root;
  private final WebhookServer server;
  private final List<RepairNote> recorded = new ArrayList<>();

  RepairReportsTest() throws IOException {
    server = new WebhookServer();
  }

  @AfterEach
  void stop() {
    server.close();
  }

  @Test
  void deliversOnceToEachDestinationWhenItIsBack() throws Exception {
    server.refuse(4);
    reportsOf("prod").keep(NOTE, reportsOf("prod").send(NOTE));
    reportsOf("prod").keepForRepository(NOTE);
    server.refuse(1);
    reportsOf("prod")
        .deliverKept(
            note -> {
              throw new IOException("the network is down");
            });
    reportsOf("other").deliverKept(recorded::add);
    assertThat(server.bodiesOf("hook")).isEmpty();
    assertThat(recorded).isEmpty();

    reportsOf("prod").deliverKept(recorded::add);
    reportsOf("prod").deliverKept(recorded::add);

    assertThat(recorded).containsExactly(NOTE);
    assertThat(server.bodiesOf("slack")).hasSize(1);
    assertThat(server.bodiesOf("hook"))
        .singleElement()
        .asString()
        .contains(NOTE.text(), NOTE.at().toString());
  }

  @Test
  void readsStoredReportBehindDamagedAndUnfinishedOnes() throws Exception {
    Path folder = Files.createDirectories(root.resolve("var/lib/lodestone-recover/unsent-prod"));
    byte[] noise = new byte[1 << 20];
    new Random(1).nextBytes(noise);
    for (String name :
        List.of("1.repository", "2.repository.new", "9".repeat(30) + ".repository")) {
      Files.write(folder.resolve(name), noise);
    }
    Files.writeString(folder.resolve("1800000000000.repository"), "m1 was repaired");

    reportsOf("prod").deliverKept(recorded::add);

    assertThat(recorded).hasSize(2).endsWith(NOTE);
    assertThat(recorded.get(0).text()).hasSizeLessThanOrEqualTo(16 << 10);
  }

  private RepairReports reportsOf(String cluster) {
    return new RepairReports(
        new Machine(root, "host", Optional.empty()),
        cluster,
        new NotifySettings(
            Optional.of(ReloadingSecret.fixed(server.url("hook"))),
            Optional.of(ReloadingSecret.fixed(server.url("slack"))),
            List.of(),
            Optional.empty(),
            Duration.ZERO,
            Duration.ZERO));
  }
}
