package io.lodestone.console.page;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.console.action.Job;
import io.lodestone.console.action.KeyWriteAction;
import io.lodestone.console.keys.KeyReader;
import io.lodestone.console.keys.KubernetesKeys;
import io.lodestone.console.keys.ValueDiff;
import io.lodestone.console.keys.ValueEncoding;
import io.lodestone.console.keys.ValueFormatter;
import io.lodestone.console.request.Failure;
import io.lodestone.console.request.Parameters;
import io.lodestone.console.request.RequestException;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * The form for a key's value.
 *
 * @param key as it is typed; only its beginning, for a new key
 * @param revision the mod revision that the user sees; 0 for a new key
 * @param failure why the last attempt wrote nothing
 * @param conflict from the value that somebody else has written meanwhile to the user's
 */
public record EditPage(
    String key,
    long revision,
    ValueEncoding encoding,
    String value,
    Optional<Failure> failure,
    Optional<ValueDiff> conflict) {
  private static final Duration LONGEST_WRITE = Duration.ofSeconds(30);

  public static EditPage load(ConsoleRequest request) {
    request.requireOperator();
    Optional<ByteString> named =
        Optional.of(request.parameters().bytes("key")).filter(key -> !key.isEmpty());
    Optional<KeyValue> row = named.flatMap(key -> KeyReader.live(request.cluster(), key, 0));
    if (row.isEmpty()) {
      String key = KeyText.of(named.orElse(request.prefix()));
      return new EditPage(key, 0, ValueEncoding.TEXT, "", Optional.empty(), Optional.empty());
    }
    if (KubernetesKeys.contains(request.cluster(), row.get().getKey())) {
      throw RequestException.conflict("Kubernetes owns this key", "use kubectl to change it");
    }
    if (new ValueFormatter(request.cluster().config().kubernetes()).isSecret(row.get())) {
      request.recordReveal(row.get().getKey());
    }
    ValueEncoding encoding = ValueEncoding.of(row.get().getValue());
    return new EditPage(
        KeyText.of(row.get().getKey()),
        row.get().getModRevision(),
        encoding,
        encoding.encode(row.get().getValue()),
        Optional.empty(),
        Optional.empty());
  }

  /** The form as it was sent. */
  public static EditPage typed(ConsoleRequest request) {
    request.requireOperator();
    Parameters typed = request.parameters();
    return new EditPage(
        typed.raw("key"),
        typed.requiredNumber("revision"),
        encoding(typed),
        typed.raw("value"),
        Optional.empty(),
        Optional.empty());
  }

  /** The form with the same bytes, in the encoding that the parameter {@code view} names. */
  public static EditPage converted(ConsoleRequest request) {
    EditPage form = typed(request);
    ByteString value = typedValue(request.parameters());
    boolean escape =
        request
            .parameters()
            .choice("view", ValueEncoding.class)
            .equals(Optional.of(ValueEncoding.ESCAPED));
    ValueEncoding encoding = escape ? ValueEncoding.ESCAPED : ValueEncoding.of(value);
    if (!escape && encoding == ValueEncoding.ESCAPED) {
      throw RequestException.invalid(
          "the value stays escaped, because a text field would change its bytes",
          "it has control characters, mixed line endings, or bytes that are not UTF-8");
    }
    return new EditPage(
        form.key,
        form.revision,
        encoding,
        encoding.encode(value),
        Optional.empty(),
        Optional.empty());
  }

  /** Writes the value if the key is as the user saw it. Fails if nothing was written. */
  public static Job save(ConsoleRequest request) throws IOException, InterruptedException {
    request.requireOperator();
    Parameters typed = request.parameters();
    Job job =
        request
            .services()
            .jobs()
            .start(
                request.submission("put-key"),
                () -> KeyWriteAction.put(request.cluster(), typed, typedValue(typed)),
                LONGEST_WRITE);
    if (job.failure().isPresent()) {
      Failure failure = job.failure().get();
      throw new RequestException(failure.status(), failure.message(), failure.hint());
    }
    return job;
  }

  /**
   * The form again, with all that the user has typed. After a conflict it shows the other value,
   * and saving again replaces that. A new key never replaces one.
   */
  public static EditPage after(Failure failure, ConsoleRequest request) {
    request.requireOperator();
    Parameters typed = request.parameters();
    long revision = typed.requiredNumber("revision");
    Optional<ValueDiff> conflict = Optional.empty();
    if (failure.status() == 409 && revision > 0) {
      Optional<KeyValue> present = KeyReader.live(request.cluster(), typed.key("key"), 0);
      KeyValue mine =
          KeyValue.newBuilder().setKey(typed.key("key")).setValue(typedValue(typed)).build();
      long presentRevision = present.map(KeyValue::getModRevision).orElse(0L);
      if (presentRevision != revision) {
        conflict =
            Optional.of(
                ValueDiff.of(
                    new ValueFormatter(request.cluster().config().kubernetes()),
                    present,
                    Optional.of(mine)));
        revision = presentRevision;
      }
    }
    return new EditPage(
        typed.raw("key"),
        revision,
        encoding(typed),
        typed.raw("value"),
        Optional.of(failure),
        conflict);
  }

  static ByteString typedValue(Parameters parameters) {
    if (!parameters.values().containsKey("value")) {
      throw RequestException.invalid("value is missing", "send it even if it is empty");
    }
    return encoding(parameters).decode(parameters.raw("value"));
  }

  private static ValueEncoding encoding(Parameters parameters) {
    return parameters.choice("encoding", ValueEncoding.class).orElse(ValueEncoding.TEXT);
  }
}
