package io.lodestone.ctl.keys;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import io.lodestone.api.etcdserverpb.Compare;
import io.lodestone.api.etcdserverpb.Compare.CompareResult;
import io.lodestone.api.etcdserverpb.Compare.CompareTarget;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.RequestOp;
import io.lodestone.api.etcdserverpb.ResponseOp;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.api.etcdserverpb.TxnResponse;
import io.lodestone.ctl.command.CommandNode;
import io.lodestone.ctl.command.CommandPath;
import io.lodestone.ctl.command.Invocation;
import io.lodestone.ctl.connection.CtlCluster;
import io.lodestone.ctl.exit.CtlFailure;
import io.lodestone.ctl.output.CtlReply;
import io.lodestone.ctl.output.OutputFormat;
import io.lodestone.ctl.syntax.CtlFlag;
import io.lodestone.ctl.syntax.CtlNumbers;
import io.lodestone.ctl.syntax.GoStrings;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Implements {@code txn}. Its input has three blocks, each ended by an empty line: compares, the
 * requests if all of them hold, and the requests otherwise.
 *
 * <pre>
 * mod("a") = "7"
 *
 * put a "new value"
 *
 * get a
 *
 * </pre>
 */
public final class CtlTxn {
  private static final CtlFlag INTERACTIVE =
      CtlFlag.toggle("interactive", "print a prompt before each block").withLetter("i");

  public static final CommandNode COMMAND =
      CommandNode.command(
          "txn",
          "Reads compares and requests from standard input, and executes them at once.",
          CtlTxn::run,
          INTERACTIVE);

  private static final CommandNode REQUESTS =
      CommandNode.group("txn", "", CtlGet.COMMAND, CtlPut.COMMAND, CtlDelete.COMMAND);
  private static final String LITERAL = "(" + GoStrings.QUOTED + "|`[^`]*+`)";
  private static final Pattern COMPARE =
      Pattern.compile("([^(]*)\\(\\s*" + LITERAL + "\\)\\s+(\\S+)\\s+" + LITERAL, Pattern.DOTALL);
  private static final Map<String, CompareResult> OPERATORS =
      Map.of(
          "=",
          CompareResult.EQUAL,
          "!=",
          CompareResult.NOT_EQUAL,
          "<",
          CompareResult.LESS,
          ">",
          CompareResult.GREATER);

  private CtlTxn() {}

  private static void run(Invocation call) throws IOException, InterruptedException {
    call.requireOperands(0);
    CtlCluster cluster = call.cluster(); // a password comes before the blocks
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (ByteString line : block(call, "compares:")) {
      txn.addCompare(compare(call, line));
    }
    for (ByteString line : block(call, "success requests (get, put, del):")) {
      txn.addSuccess(request(call, line));
    }
    for (ByteString line : block(call, "failure requests (get, put, del):")) {
      txn.addFailure(request(call, line));
    }
    call.print(reply(cluster.write(KVGrpc.getTxnMethod(), txn.build(), call.optionalTimeout())));
  }

  private static List<ByteString> block(Invocation call, String prompt) throws IOException {
    if (call.flags().isOn(INTERACTIVE) || call.style().isForPeople()) {
      call.println(prompt);
    }
    List<ByteString> lines = new ArrayList<>();
    while (true) {
      String line = call.host().readLine().orElse(ByteString.EMPTY).toString(ISO_8859_1);
      if (!line.endsWith("\n")) {
        throw new CtlFailure(CtlFailure.BAD_INPUT, "EOF");
      }
      if (line.isBlank()) {
        return lines;
      }
      lines.add(ByteString.copyFrom(line.strip(), ISO_8859_1));
    }
  }

  private static Compare compare(Invocation call, ByteString line) {
    Matcher parts = COMPARE.matcher(line.toString(ISO_8859_1));
    if (!parts.lookingAt() || !OPERATORS.containsKey(parts.group(3))) {
      throw noCompare(line);
    }
    ByteString value = GoStrings.unquote(parts.group(4));
    Compare.Builder compare =
        Compare.newBuilder()
            .setKey(call.style().key(GoStrings.unquote(parts.group(2))))
            .setResult(OPERATORS.get(parts.group(3)));
    return switch (parts.group(1)) {
      case "val", "value" -> compare.setTarget(CompareTarget.VALUE).setValue(value).build();
      case "ver", "version" ->
          compare.setTarget(CompareTarget.VERSION).setVersion(number(value)).build();
      case "c", "create" ->
          compare.setTarget(CompareTarget.CREATE).setCreateRevision(number(value)).build();
      case "m", "mod" -> compare.setTarget(CompareTarget.MOD).setModRevision(number(value)).build();
      case "lease" ->
          compare
              .setTarget(CompareTarget.LEASE)
              .setLease(CtlNumbers.leaseId(value.toStringUtf8()))
              .build();
      default -> throw noCompare(line);
    };
  }

  private static long number(ByteString value) {
    return CtlNumbers.decimal(
        value.toStringUtf8(), "a version or a revision", CtlFailure.BAD_INPUT);
  }

  private static CtlFailure noCompare(ByteString line) {
    return new CtlFailure(
        CtlFailure.BAD_INPUT,
        "'"
            + KeyText.ofValue(line)
            + "' is no compare; write value, version, create, mod or lease as in: mod(\"key\") > \"0\"");
  }

  private static RequestOp request(Invocation txn, ByteString line) throws IOException {
    Invocation call = parse(txn, line);
    RequestOp.Builder request = RequestOp.newBuilder();
    return switch (call.path().name()) {
      case "get" -> request.setRequestRange(CtlGet.request(call)).build();
      case "put" ->
          request.setRequestPut(CtlPut.request(call, InputStream.nullInputStream())).build();
      default -> request.setRequestDeleteRange(CtlDelete.request(call)).build();
    };
  }

  private static Invocation parse(Invocation txn, ByteString line) {
    CommandPath path = CommandPath.find(REQUESTS, GoStrings.words(line));
    if (path.name().isEmpty() || path.rest().isEmpty()) {
      throw new CtlFailure(
          CtlFailure.BAD_INPUT,
          "'" + KeyText.ofValue(line) + "' is no request; write get, put or del, and a key");
    }
    try {
      return txn.nested(path);
    } catch (CtlFailure e) {
      throw new CtlFailure(
          CtlFailure.BAD_INPUT, path.name() + " in the transaction: " + e.getMessage(), e);
    }
  }

  private static CtlReply reply(TxnResponse response) {
    List<CtlReply> parts = response.getResponsesList().stream().map(CtlTxn::reply).toList();
    return CtlReply.of(response)
        .simple(
            out -> {
              out.line(response.getSucceeded() ? "SUCCESS" : "FAILURE");
              parts.forEach(
                  part -> {
                    out.line();
                    part.print(OutputFormat.SIMPLE, out);
                  });
            })
        .fields(
            response.getHeader(),
            out -> {
              out.field("Succeeded", response.getSucceeded());
              parts.forEach(part -> part.print(OutputFormat.FIELDS, out));
            });
  }

  private static CtlReply reply(ResponseOp part) {
    if (part.hasResponsePut()) {
      return CtlPut.reply(part.getResponsePut());
    }
    return part.hasResponseRange()
        ? CtlGet.reply(part.getResponseRange())
        : CtlDelete.reply(part.getResponseDeleteRange());
  }
}
