package io.lodestone.ctl.keys;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import io.lodestone.api.etcdserverpb.ResponseHeader;
import io.lodestone.api.etcdserverpb.WatchResponse;
import io.lodestone.api.mvccpb.Event;
import io.lodestone.ctl.command.Invocation;
import io.lodestone.ctl.connection.CtlWatch;
import io.lodestone.ctl.exit.CtlFailure;
import io.lodestone.ctl.output.CtlReply;
import io.lodestone.ctl.output.GoJson;
import io.lodestone.ctl.syntax.GoStrings;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * Prints the responses of one watch, and runs a program for each event. Confined to one thread,
 * except for {@link #requestProgress}.
 */
public final class WatchPrinter {
  private final Invocation call;
  private final CtlWatch watch;
  private final List<ByteString> program;

  /**
   * @param program empty for none
   */
  WatchPrinter(Invocation call, CtlWatch watch, List<ByteString> program) {
    this.call = call;
    this.watch = watch;
    this.program = program;
  }

  void requestProgress() {
    watch.requestProgress();
  }

  /** Closes the watch, however this ends. */
  public void printUntilCanceled() throws IOException, InterruptedException {
    try (watch) {
      WatchResponse response;
      do {
        response = watch.next();
        print(response);
      } while (!response.getCanceled());
    }
  }

  private void print(WatchResponse response) throws IOException {
    if (response.getCanceled()) {
      call.printError("watch was canceled (", response.getCancelReason(), ")");
    } else if (response.getEventsCount() == 0) {
      call.println("progress notify: ", response.getHeader().getRevision());
    }
    call.print(reply(response));
    if (!program.isEmpty()) {
      for (Event event : response.getEventsList()) {
        runProgram(response.getHeader(), event);
      }
    }
  }

  private void runProgram(ResponseHeader header, Event event) throws IOException {
    int exitCode =
        call.runProgram(
            program,
            Map.of(
                "ETCD_WATCH_REVISION", Long.toString(header.getRevision()),
                "ETCD_WATCH_EVENT_TYPE", GoStrings.quote(event.getType().name()),
                "ETCD_WATCH_KEY", GoStrings.quote(event.getKv().getKey()),
                "ETCD_WATCH_VALUE", GoStrings.quote(event.getKv().getValue())));
    if (exitCode != 0) {
      throw CtlFailure.failed(
          KeyText.ofValue(program.get(0)) + " has ended with exit status " + exitCode);
    }
  }

  private static CtlReply reply(WatchResponse response) {
    List<Event> events = response.getEventsList();
    return new CtlReply()
        .simple(
            out ->
                events.forEach(
                    event -> {
                      out.line(event.getType());
                      if (event.hasPrevKv()) {
                        out.keyValue(event.getPrevKv());
                      }
                      out.keyValue(event.getKv());
                    }))
        .fields(
            response.getHeader(),
            out ->
                events.forEach(
                    event -> {
                      out.field("Type", event.getType());
                      if (event.hasPrevKv()) {
                        out.keyValueFields("Prev", event.getPrevKv());
                      }
                      out.keyValueFields("", event.getKv());
                    }))
        // What the Go client makes of a response, which has no header if the client has made it up.
        .json(
            GoJson.object(
                "Header",
                response.getHeader(),
                "Events",
                response.hasHeader() ? events : GoJson.NULL,
                "CompactRevision",
                response.getCompactRevision(),
                "Canceled",
                response.getCanceled(),
                "Created",
                false))
        .protobuf(
            response.toBuilder()
                .setHeader(response.getHeader())
                .clearWatchId()
                .clearCancelReason()
                .build());
  }
}
