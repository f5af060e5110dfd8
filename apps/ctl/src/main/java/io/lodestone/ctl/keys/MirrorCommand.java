package io.lodestone.ctl.keys;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.etcdserverpb.DeleteRangeRequest;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.PutResponse;
import io.lodestone.api.etcdserverpb.RequestOp;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.api.etcdserverpb.TxnResponse;
import io.lodestone.api.mvccpb.Event;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.PagedRange;
import io.lodestone.concurrent.Threads;
import io.lodestone.ctl.command.CommandNode;
import io.lodestone.ctl.command.ConnectionFlags;
import io.lodestone.ctl.command.Invocation;
import io.lodestone.ctl.connection.CtlCluster;
import io.lodestone.ctl.connection.CtlWatch;
import io.lodestone.ctl.exit.CtlFailure;
import io.lodestone.ctl.syntax.CtlFlag;
import io.lodestone.ctl.syntax.CtlFlags;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/**
 * Implements {@code make-mirror}: copies the keys of one revision, then repeats each later revision
 * as one transaction. Unlike {@code migrate copy}, it leaves other keys of the destination alone,
 * and stores no checkpoint there.
 */
public final class MirrorCommand {
  private static final CtlFlag PREFIX =
      CtlFlag.text("prefix", "copy only the keys that begin with this");
  private static final CtlFlag NEW_PREFIX =
      CtlFlag.text("dest-prefix", "what the copies begin with instead");
  private static final CtlFlag NO_PREFIX =
      CtlFlag.toggle("no-dest-prefix", "the copies lose the prefix");
  private static final ConnectionFlags DESTINATION =
      new ConnectionFlags(
          CtlFlag.text("dest-cacert", "as --cacert, for the destination"),
          CtlFlag.text("dest-cert", "as --cert, for the destination"),
          CtlFlag.text("dest-key", "as --key, for the destination"),
          CtlFlag.toggle("dest-insecure-transport", "as --insecure-transport, for the destination")
              .withDefault("true"),
          CtlFlag.secret("dest-user", "as --user, for the destination"),
          CtlFlag.secret("dest-password", "as --password, for the destination"),
          "Destination Password: ");

  public static final CommandNode COMMAND =
      CommandNode.command(
          "make-mirror DESTINATION",
          "Copies keys to another cluster, and keeps the copies up to date.",
          MirrorCommand::run,
          PREFIX,
          NEW_PREFIX,
          NO_PREFIX,
          DESTINATION.caFile(),
          DESTINATION.certificate(),
          DESTINATION.key(),
          DESTINATION.insecureTransport(),
          DESTINATION.user(),
          DESTINATION.password());

  private static final long REPORT_SECONDS = 30;

  private final CtlCluster destination;
  private final CtlCluster source;
  private final ByteString prefix;
  private final ByteString newPrefix;
  private final AtomicLong copied = new AtomicLong();

  private MirrorCommand(Invocation call) throws IOException, InterruptedException {
    CtlFlags flags = call.flags();
    this.destination = call.cluster(DESTINATION.settings(call.text(0), flags, call.host()));
    this.source = call.cluster();
    this.prefix = flags.bytes(PREFIX);
    this.newPrefix =
        flags.isOn(NO_PREFIX) || flags.nonEmpty(NEW_PREFIX).isPresent()
            ? flags.bytes(NEW_PREFIX)
            : prefix;
  }

  private static void run(Invocation call) throws IOException, InterruptedException {
    call.requireOperands(1);
    if (call.flags().isOn(NO_PREFIX) && call.flags().nonEmpty(NEW_PREFIX).isPresent()) {
      throw CtlFailure.badArguments(NEW_PREFIX + " and " + NO_PREFIX + " exclude each other");
    }
    MirrorCommand mirror = new MirrorCommand(call);
    ScheduledExecutorService reports =
        Executors.newSingleThreadScheduledExecutor(Threads.daemons("ctl-mirror-report"));
    try {
      // If the output is lost, only the reports end: the copies matter more.
      Future<?> unused =
          reports.scheduleAtFixedRate(
              () -> call.println(mirror.copied.get()),
              REPORT_SECONDS,
              REPORT_SECONDS,
              TimeUnit.SECONDS);
      mirror.follow(mirror.copyAll());
    } finally {
      reports.shutdownNow();
    }
  }

  /** Returns the revision that was copied. */
  private long copyAll() throws InterruptedException {
    EtcdConnection connection = source.connected(CtlCluster.FOREVER);
    long revision = connection.revision(KeyRange.prefix(prefix));
    for (PagedRange pages = new PagedRange(connection, KeyRange.prefix(prefix));
        pages.hasNext(); ) {
      for (KeyValue row : pages.next(revision).getKvsList()) {
        PutResponse unused = destination.write(KVGrpc.getPutMethod(), put(row), CtlCluster.FOREVER);
        copied.incrementAndGet();
      }
    }
    return revision;
  }

  private void follow(long revision) throws InterruptedException {
    try (CtlWatch watch = CtlWatch.of(source, KeyRange.prefix(prefix), revision + 1)) {
      while (true) {
        Map<Long, List<RequestOp>> revisions =
            watch.nextOrFail().getEventsList().stream()
                .collect(
                    Collectors.groupingBy(
                        event -> event.getKv().getModRevision(),
                        TreeMap::new,
                        Collectors.mapping(this::request, Collectors.toList())));
        for (List<RequestOp> requests : revisions.values()) {
          TxnResponse unused =
              destination.write(
                  KVGrpc.getTxnMethod(),
                  TxnRequest.newBuilder().addAllSuccess(requests).build(),
                  CtlCluster.FOREVER);
          copied.addAndGet(requests.size());
        }
      }
    }
  }

  private RequestOp request(Event event) {
    return event.getType() == Event.EventType.PUT
        ? RequestOp.newBuilder().setRequestPut(put(event.getKv())).build()
        : RequestOp.newBuilder()
            .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(newKey(event.getKv())))
            .build();
  }

  private PutRequest put(KeyValue row) {
    return PutRequest.newBuilder().setKey(newKey(row)).setValue(row.getValue()).build();
  }

  private ByteString newKey(KeyValue row) {
    return newPrefix.concat(row.getKey().substring(prefix.size()));
  }
}
