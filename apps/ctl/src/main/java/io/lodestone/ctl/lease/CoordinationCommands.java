package io.lodestone.ctl.lease;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.api.etcdserverpb.ResponseHeader;
import io.lodestone.api.etcdserverpb.WatchResponse;
import io.lodestone.api.mvccpb.Event;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.ctl.command.CommandNode;
import io.lodestone.ctl.command.Invocation;
import io.lodestone.ctl.connection.CtlCluster;
import io.lodestone.ctl.connection.CtlWatch;
import io.lodestone.ctl.exit.CtlFailure;
import io.lodestone.ctl.keys.CtlGet;
import io.lodestone.ctl.syntax.CtlFlag;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Implements {@code lock} and {@code elect}. */
public final class CoordinationCommands {
  private static final CtlFlag TTL =
      CtlFlag.number("ttl", "seconds after which the lock is free if this program dies")
          .withDefault("10");
  private static final CtlFlag LISTEN =
      CtlFlag.toggle("listen", "print each leader, and do not stand").withLetter("l");
  private static final long DEFAULT_TTL_SECONDS = 60;

  public static final CommandNode LOCK =
      CommandNode.command(
          "lock NAME [PROGRAM...]",
          "Holds a lock while PROGRAM runs, or else until a signal.",
          CoordinationCommands::lock,
          TTL);
  public static final CommandNode ELECT =
      CommandNode.command(
          "elect NAME [PROPOSAL]",
          "Stands in an election and leads until a signal, or observes one.",
          CoordinationCommands::elect,
          LISTEN);

  private CoordinationCommands() {}

  private static void lock(Invocation call) throws IOException, InterruptedException {
    call.requireOperands(1, Integer.MAX_VALUE);
    long ttlSeconds = call.flags().number(TTL) > 0 ? call.flags().number(TTL) : DEFAULT_TTL_SECONDS;
    try (QueuedKey place =
        QueuedKey.open(
            call.cluster(), call.operands().get(0), ttlSeconds, call.optionalTimeout())) {
      RangeResponse held = awaitTurn(call, place, ByteString.EMPTY);
      if (call.operands().size() > 1) {
        runLocked(call, held);
      } else {
        hold(call, place, held, "session expired");
      }
    }
  }

  private static void runLocked(Invocation call, RangeResponse held) throws IOException {
    Map<String, String> variables =
        new HashMap<>(
            Map.of(
                "ETCD_LOCK_KEY",
                held.getKvs(0).getKey().toStringUtf8(),
                "ETCD_LOCK_REV",
                Long.toString(held.getHeader().getRevision())));
    variables
        .keySet()
        .removeAll(
            call.host().environment().keySet()); // those of an outer lock stay, as with etcdctl
    int exitCode = call.runProgram(call.operands().subList(1, call.operands().size()), variables);
    if (exitCode != 0) {
      throw new CtlFailure(exitCode, "exit status " + exitCode);
    }
  }

  private static void elect(Invocation call) throws IOException, InterruptedException {
    call.requireOperands(1, 2);
    if (call.flags().isOn(LISTEN) != (call.operands().size() == 1)) {
      throw CtlFailure.badArguments("elect takes either a proposal or " + LISTEN);
    }
    if (call.flags().isOn(LISTEN)) {
      observe(call);
      return;
    }
    try (QueuedKey place =
        QueuedKey.open(
            call.cluster(), call.operands().get(0), DEFAULT_TTL_SECONDS, call.optionalTimeout())) {
      hold(call, place, awaitTurn(call, place, call.operands().get(1)), "elect: session expired");
    }
  }

  private static RangeResponse awaitTurn(Invocation call, QueuedKey place, ByteString value) {
    call.host().interruptOnSignal();
    try {
      return place.awaitTurn(value);
    } catch (InterruptedException e) {
      throw new CtlFailure(CtlFailure.FAILED, "context canceled", e);
    }
  }

  private static void hold(Invocation call, QueuedKey place, RangeResponse held, String ifExpired) {
    call.print(CtlGet.reply(held));
    if (!place.holdUntilInterrupted()) {
      throw CtlFailure.failed(ifExpired);
    }
  }

  private static void observe(Invocation call) throws IOException, InterruptedException {
    CtlCluster cluster = call.cluster();
    KeyRange queue = QueuedKey.queue(call.operands().get(0));
    call.host().interruptOnSignal();
    try {
      while (true) {
        followLeader(call, cluster, queue);
      }
    } catch (InterruptedException e) {
      // A signal is how an observation ends, so it is no failure.
    }
  }

  /**
   * Prints the leader, or the first one to come, and each of its later proposals. Returns when it
   * has left.
   */
  private static void followLeader(Invocation call, CtlCluster cluster, KeyRange queue)
      throws InterruptedException {
    RangeResponse oldest =
        cluster.read(
            KVGrpc.getRangeMethod(),
            QueuedKey.first(queue, RangeRequest.SortOrder.ASCEND).build(),
            CtlCluster.FOREVER);
    Optional<ByteString> leader = oldest.getKvsList().stream().map(KeyValue::getKey).findFirst();
    oldest.getKvsList().forEach(row -> printLeader(call, oldest.getHeader(), row));
    try (CtlWatch watch = CtlWatch.of(cluster, queue, oldest.getHeader().getRevision() + 1)) {
      while (true) {
        WatchResponse response = watch.nextOrFail();
        for (Event event : response.getEventsList()) {
          KeyValue row = event.getKv();
          if (!leader.orElse(row.getKey()).equals(row.getKey())) {
            continue;
          }
          if (event.getType() == Event.EventType.DELETE) {
            return;
          }
          leader = Optional.of(row.getKey());
          printLeader(
              call,
              response.getHeader().toBuilder().setRevision(row.getModRevision()).build(),
              row);
        }
      }
    }
  }

  private static void printLeader(Invocation call, ResponseHeader header, KeyValue leader) {
    call.print(CtlGet.reply(RangeResponse.newBuilder().setHeader(header).addKvs(leader).build()));
  }
}
