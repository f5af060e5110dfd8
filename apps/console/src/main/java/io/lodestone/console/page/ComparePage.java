package io.lodestone.console.page;

import com.google.protobuf.ByteString;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.console.keys.KeyReader;
import io.lodestone.console.keys.ValueDiff;
import io.lodestone.console.request.Parameters;
import io.lodestone.console.text.Formats;
import java.io.IOException;
import java.util.Optional;

/** The difference between a key at two revisions. */
public record ComparePage(ByteString key, Side from, Side to, ValueDiff diff) {
  /**
   * The key at one of the two revisions.
   *
   * @param revision empty for the present
   */
  public record Side(Optional<Long> revision, boolean exists) {
    public String label() {
      return revision.map(number -> "revision " + Formats.number(number)).orElse("now")
          + (exists ? "" : " (missing)");
    }
  }

  public static ComparePage load(ConsoleRequest request) throws IOException {
    Parameters parameters = request.parameters();
    KeyReader keys = request.services().keys();
    ByteString key = parameters.key("key");
    long from = parameters.requiredNumber("from");
    Optional<Long> to = parameters.number("to");
    Optional<KeyValue> before = keys.atRevision(request.cluster(), parameters, key, from);
    Optional<KeyValue> after =
        to.isPresent()
            ? keys.atRevision(request.cluster(), parameters, key, to.get())
            : KeyReader.live(request.cluster(), key, 0);
    return new ComparePage(
        key,
        new Side(Optional.of(from), before.isPresent()),
        new Side(to, after.isPresent()),
        ValueDiff.of(request.formatter(key), before, after));
  }
}
