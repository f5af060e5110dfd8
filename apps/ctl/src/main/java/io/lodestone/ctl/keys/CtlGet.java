package io.lodestone.ctl.keys;

import io.lodestone.api.KeyRange;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RangeRequest.SortOrder;
import io.lodestone.api.etcdserverpb.RangeRequest.SortTarget;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.ctl.command.CommandNode;
import io.lodestone.ctl.command.Invocation;
import io.lodestone.ctl.exit.CtlFailure;
import io.lodestone.ctl.output.CtlReply;
import io.lodestone.ctl.output.OutputFormat;
import io.lodestone.ctl.syntax.CtlFlag;
import io.lodestone.ctl.syntax.CtlFlags;
import io.lodestone.ctl.syntax.GoStrings;
import java.io.IOException;
import java.util.Iterator;
import java.util.Locale;
import java.util.Map;

/** Implements {@code get}. */
public final class CtlGet {
  public static final CtlFlag KEYS_ONLY = CtlFlag.toggle("keys-only", "leave out the values");
  private static final CtlFlag CONSISTENCY =
      CtlFlag.text("consistency", "l for a linearizable read, s for a serializable one")
          .withDefault("l");
  private static final CtlFlag ORDER = CtlFlag.text("order", "ASCEND or DESCEND");
  private static final CtlFlag SORT_BY =
      CtlFlag.text("sort-by", "KEY, VALUE, VERSION, CREATE or MODIFY");
  private static final CtlFlag LIMIT = CtlFlag.number("limit", "at most so many keys");
  private static final CtlFlag REVISION =
      CtlFlag.number("rev", "the keys as they were at this revision");
  private static final CtlFlag COUNT_ONLY =
      CtlFlag.toggle("count-only", "only the number of keys; needs -w fields");
  private static final CtlFlag VALUE_ONLY =
      CtlFlag.toggle("print-value-only", "leave out the keys; needs -w simple");

  private static final CtlFlag STREAM =
      CtlFlag.toggle("stream", "read in chunks; needs etcd 3.7 or Lodestone as the server");

  public static final CommandNode COMMAND =
      CommandNode.command(
              "get KEY [RANGE_END]",
              "Prints a key, or a range of keys.",
              CtlGet::run,
              RangeOperands.PREFIX,
              RangeOperands.FROM_KEY,
              KEYS_ONLY,
              VALUE_ONLY,
              COUNT_ONLY,
              LIMIT,
              REVISION,
              SORT_BY,
              ORDER,
              CONSISTENCY,
              STREAM)
          .reaching(CommandNode.Reach.CLUSTER_OR_BACKUP);

  private CtlGet() {}

  private static void run(Invocation call) throws IOException, InterruptedException {
    RangeRequest request = request(call);
    if (!call.flags().isOn(STREAM)) {
      print(call, request, call.view().range(request));
      return;
    }
    // Only the simple format can be printed before the last chunk is there.
    boolean atOnce = call.format() == OutputFormat.SIMPLE && !request.getCountOnly();
    RangeResponse.Builder merged = RangeResponse.newBuilder();
    for (Iterator<RangeResponse> chunks = call.view().rangeStream(request); chunks.hasNext(); ) {
      if (atOnce) {
        print(call, request, chunks.next());
      } else {
        merged.mergeFrom(chunks.next());
      }
    }
    if (!atOnce) {
      print(call, request, merged.build());
    }
  }

  private static void print(Invocation call, RangeRequest request, RangeResponse response)
      throws IOException, InterruptedException {
    CtlReply reply = reply(response);
    if (request.getCountOnly() && call.style().isForPeople()) {
      reply.line(response.getCount());
    } else if (request.getCountOnly()) {
      requireFormat(call, COUNT_ONLY, OutputFormat.FIELDS);
    }
    if (call.flags().isOn(VALUE_ONLY)) {
      requireFormat(call, VALUE_ONLY, OutputFormat.SIMPLE);
      reply.simple(out -> response.getKvsList().forEach(out::value));
    }
    call.print(reply);
  }

  private static void requireFormat(Invocation call, CtlFlag flag, OutputFormat format) {
    if (call.format() != format) {
      throw CtlFailure.badArguments(flag + " needs --write-out=" + format);
    }
  }

  static RangeRequest request(Invocation call) {
    call.requireOperands(1, Integer.MAX_VALUE); // etcdctl ignores a third one
    call.requireAtMostOne(KEYS_ONLY, COUNT_ONLY);
    CtlFlags flags = call.flags();
    KeyRange keys = RangeOperands.of(call);
    SortTarget target =
        choice(
            SORT_BY,
            flags.text(SORT_BY).toUpperCase(Locale.ROOT),
            Map.of(
                "",
                SortTarget.KEY,
                "KEY",
                SortTarget.KEY,
                "VALUE",
                SortTarget.VALUE,
                "VERSION",
                SortTarget.VERSION,
                "CREATE",
                SortTarget.CREATE,
                "MODIFY",
                SortTarget.MOD));
    SortOrder order =
        choice(
            ORDER,
            flags.text(ORDER).toUpperCase(Locale.ROOT),
            Map.of("", SortOrder.NONE, "ASCEND", SortOrder.ASCEND, "DESCEND", SortOrder.DESCEND));
    return RangeRequest.newBuilder()
        .setKey(keys.start())
        .setRangeEnd(keys.end())
        .setSerializable(
            choice(CONSISTENCY, flags.text(CONSISTENCY), Map.of("l", false, "s", true)))
        .setLimit(flags.number(LIMIT))
        .setRevision(Math.max(0, flags.number(REVISION)))
        .setSortTarget(target)
        // Keys come in this order anyway. Asked to sort, etcd would read all of them despite a
        // limit.
        .setSortOrder(
            target == SortTarget.KEY && order == SortOrder.ASCEND ? SortOrder.NONE : order)
        .setKeysOnly(flags.isOn(KEYS_ONLY))
        .setCountOnly(flags.isOn(COUNT_ONLY))
        .build();
  }

  private static <T> T choice(CtlFlag flag, String typed, Map<String, T> choices) {
    if (!choices.containsKey(typed)) {
      throw new CtlFailure(
          CtlFailure.UNSUPPORTED,
          flag + " takes " + flag.help() + ", not " + GoStrings.quote(typed));
    }
    return choices.get(typed);
  }

  public static CtlReply reply(RangeResponse response) {
    return CtlReply.of(response)
        .simple(out -> response.getKvsList().forEach(out::keyValue))
        .fields(
            response.getHeader(),
            out -> {
              response.getKvsList().forEach(row -> out.keyValueFields("", row));
              out.field("More", response.getMore());
              out.field("Count", response.getCount());
            });
  }
}
