package io.lodestone.ctl.keys;

import io.lodestone.api.KeyRange;
import io.lodestone.api.etcdserverpb.DeleteRangeRequest;
import io.lodestone.api.etcdserverpb.DeleteRangeResponse;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.ctl.command.CommandNode;
import io.lodestone.ctl.command.Invocation;
import io.lodestone.ctl.output.CtlReply;
import io.lodestone.ctl.syntax.CtlFlag;
import java.io.IOException;

/** Implements {@code del}. */
public final class CtlDelete {
  private static final CtlFlag PREVIOUS =
      CtlFlag.toggle("prev-kv", "also print the keys that were deleted");

  public static final CommandNode COMMAND =
      CommandNode.command(
          "del KEY [RANGE_END]",
          "Deletes a key, or a range of keys, and prints their number.",
          CtlDelete::run,
          RangeOperands.PREFIX,
          RangeOperands.FROM_KEY,
          PREVIOUS,
          CtlFlag.toggle("range", "says that RANGE_END is meant; without effect"));

  private CtlDelete() {}

  private static void run(Invocation call) throws IOException, InterruptedException {
    DeleteRangeRequest request = request(call);
    call.print(reply(call.cluster().write(KVGrpc.getDeleteRangeMethod(), request, call.timeout())));
  }

  static DeleteRangeRequest request(Invocation call) {
    call.requireOperands(1, 2);
    KeyRange keys = RangeOperands.of(call);
    return DeleteRangeRequest.newBuilder()
        .setKey(keys.start())
        .setRangeEnd(keys.end())
        .setPrevKv(call.flags().isOn(PREVIOUS))
        .build();
  }

  static CtlReply reply(DeleteRangeResponse response) {
    return CtlReply.of(response)
        .simple(
            out -> {
              out.line(response.getDeleted());
              response.getPrevKvsList().forEach(out::keyValue);
            })
        .fields(
            response.getHeader(),
            out -> {
              out.field("Deleted", response.getDeleted());
              response.getPrevKvsList().forEach(row -> out.keyValueFields("Prev", row));
            });
  }
}
