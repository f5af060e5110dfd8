package io.lodestone.ctl.keys;

import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.PutResponse;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.ctl.command.CommandNode;
import io.lodestone.ctl.command.Invocation;
import io.lodestone.ctl.exit.CtlFailure;
import io.lodestone.ctl.output.CtlReply;
import io.lodestone.ctl.syntax.CtlFlag;
import io.lodestone.ctl.syntax.CtlFlags;
import io.lodestone.ctl.syntax.CtlNumbers;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/** Implements {@code put}. */
public final class CtlPut {
  private static final CtlFlag LEASE =
      CtlFlag.text("lease", "the lease to attach the key to, in hexadecimal").withDefault("0");
  private static final CtlFlag PREVIOUS =
      CtlFlag.toggle("prev-kv", "also print what the key was before");
  private static final CtlFlag IGNORE_VALUE =
      CtlFlag.toggle("ignore-value", "keep the key's value");
  private static final CtlFlag IGNORE_LEASE =
      CtlFlag.toggle("ignore-lease", "keep the key's lease");

  public static final CommandNode COMMAND =
      CommandNode.command(
          "put KEY [VALUE]",
          "Writes a key. Without VALUE, standard input is the value.",
          CtlPut::run,
          LEASE,
          PREVIOUS,
          IGNORE_VALUE,
          IGNORE_LEASE);

  private CtlPut() {}

  private static void run(Invocation call) throws IOException, InterruptedException {
    PutRequest request = request(call, call.host().in());
    call.print(reply(call.cluster().write(KVGrpc.getPutMethod(), request, call.timeout())));
  }

  /**
   * @param input has the value, if no operand does
   */
  static PutRequest request(Invocation call, InputStream input) throws IOException {
    call.requireOperands(1, Integer.MAX_VALUE); // etcdctl ignores a third one
    CtlFlags flags = call.flags();
    return PutRequest.newBuilder()
        .setKey(call.style().key(call.operands().get(0)))
        .setValue(value(call, input))
        .setLease(CtlNumbers.leaseId(flags.text(LEASE)))
        .setPrevKv(flags.isOn(PREVIOUS))
        .setIgnoreValue(flags.isOn(IGNORE_VALUE))
        .setIgnoreLease(flags.isOn(IGNORE_LEASE))
        .build();
  }

  private static ByteString value(Invocation call, InputStream input) throws IOException {
    boolean given = call.operands().size() > 1;
    if (call.flags().isOn(IGNORE_VALUE)) {
      if (given) {
        throw CtlFailure.badArguments("with " + IGNORE_VALUE + ", put takes no value");
      }
      return ByteString.EMPTY;
    }
    ByteString value = given ? call.operands().get(1) : ByteString.readFrom(input);
    if (!given && value.isEmpty()) {
      throw CtlFailure.badArguments("put needs a value: as an argument, or on standard input");
    }
    return value;
  }

  static CtlReply reply(PutResponse response) {
    Optional<KeyValue> previous =
        Optional.of(response.getPrevKv()).filter(row -> response.hasPrevKv());
    return CtlReply.of(response)
        .simple(
            out -> {
              out.line("OK");
              previous.ifPresent(out::keyValue);
            })
        .fields(
            response.getHeader(),
            out -> previous.ifPresent(row -> out.keyValueFields("Prev", row)));
  }
}
