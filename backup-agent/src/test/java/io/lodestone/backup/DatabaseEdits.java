package io.lodestone.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.awaitility.Awaitility.await;

import io.lodestone.api.etcdserverpb.DefragmentRequest;
import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdMember;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Comparator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Makes a member of stock etcd diverge. */
@NullMarked
public final class DatabaseEdits {
  private DatabaseEdits() {}

  /**
   * Makes a member lose these puts, as etcd 3.5.0 could: it keeps their Raft index, but no rows.
   */
  public static void losePuts(EtcdCluster etcd, int index, String... keys) throws Exception {
    EtcdMember member = etcd.member(index);
    Path database = member.dataDir().resolve("member/snap/db");
    etcd.awaitReady();
    member.close();
    String older = Files.readString(database, ISO_8859_1);
    member.start();
    etcd.awaitReady();
    for (String key : keys) {
      etcd.etcdctl("put", key, "1");
    }
    etcd.awaitReady();
    member.close();
    Pattern row = Pattern.compile("consistent_index.{8}", Pattern.DOTALL);
    String newest =
        row.matcher(Files.readString(database, ISO_8859_1))
            .results()
            .map(found -> found.group())
            .max(Comparator.naturalOrder())
            .orElseThrow();
    Files.writeString(
        database, row.matcher(older).replaceAll(Matcher.quoteReplacement(newest)), ISO_8859_1);
    member.start();
    etcd.awaitReady();
  }

  /**
   * Restarts a member whose file is right, but whose index has the row of {@code value} under
   * another key of the same length.
   */
  public static void misindex(EtcdCluster etcd, int index, String value, String key, String other)
      throws Exception {
    EtcdMember member = etcd.member(index);
    Path database = member.dataDir().resolve("member/snap/db");
    etcd.awaitReady();
    // Leaves a single copy of the row in the file.
    MaintenanceGrpc.newBlockingStub(etcd.channel(index))
        .defragment(DefragmentRequest.getDefaultInstance());
    member.close();
    String bytes = Files.readString(database, ISO_8859_1);
    int position = bytes.lastIndexOf(key, bytes.indexOf(value) - 1);
    try (FileChannel file = FileChannel.open(database, StandardOpenOption.WRITE)) {
      file.write(ISO_8859_1.encode(other), position);
      member.start();
      etcd.awaitReady();
      file.write(ISO_8859_1.encode(key), position);
    }
  }

  /** Restarts a member with a text in its database file replaced by one of the same length. */
  public static void replace(EtcdCluster etcd, int index, String from, String to) throws Exception {
    EtcdMember member = etcd.member(index);
    Path database = member.dataDir().resolve("member/snap/db");
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> Files.readString(database, ISO_8859_1).contains(from));
    member.close();
    Files.writeString(
        database, Files.readString(database, ISO_8859_1).replace(from, to), ISO_8859_1);
    member.start();
    etcd.awaitReady();
  }
}
