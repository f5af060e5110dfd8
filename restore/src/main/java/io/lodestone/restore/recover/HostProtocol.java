package io.lodestone.restore.recover;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.NullNode;
import com.google.common.reflect.AbstractInvocationHandler;
import com.google.common.reflect.Reflection;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Remedy;
import io.lodestone.concurrent.Processes;
import io.lodestone.json.JsonMappers;
import io.lodestone.restore.machine.RemoteProgram;
import io.lodestone.restore.machine.UnreachableHostsException;
import io.lodestone.restore.remedy.RecoveryRemedy;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Carries the calls of a {@link RecoveryHost} over the standard input and output of a command such
 * as ssh: one line of JSON for each call, and one for each result. Data, files and passwords travel
 * only there, so the other machine needs no credentials, and no command line has a secret.
 */
final class HostProtocol {
  /**
   * Begins each line, since a login shell may print others. It ends with the protocol's version.
   */
  private static final String MARK = "lodestone-recover/1 ";

  private static final JsonMapper JSON = JsonMappers.withOptionalsAndTimes().build();

  private record Call(String method, List<JsonNode> arguments) {}

  private record Reply(Optional<JsonNode> result, Optional<Failure> failure) {}

  private record Failure(
      String message, String hint, boolean damage, List<RecoveryRemedy> remedies) {
    static Failure of(Throwable cause) {
      if (!(cause instanceof LodestoneException known)) {
        return new Failure(
            FailureText.of(cause), "fix the cause, and run the recovery again", false, List.of());
      }
      return new Failure(
          String.valueOf(known.getMessage()),
          known.hint(),
          known instanceof CorruptDataException,
          known.remedies().stream()
              .filter(RecoveryRemedy.class::isInstance)
              .map(RecoveryRemedy.class::cast)
              .toList());
    }

    LodestoneException on(String host) {
      String text = host + ": " + message;
      return (damage ? new CorruptDataException(text, hint) : new LodestoneException(text, hint))
          .remediedBy(remedies.toArray(Remedy[]::new));
    }
  }

  private HostProtocol() {}

  /** Starts a command that runs {@link #serve} on another machine. Its errors go to ours. */
  static RecoveryHost connect(String host, List<String> command) throws IOException {
    Process process =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    return Reflection.newProxy(RecoveryHost.class, new Client(host, process));
  }

  private static final class Client extends AbstractInvocationHandler {
    private final String host;
    private final Process process;
    private boolean hasAnswered;

    Client(String host, Process process) {
      this.host = host;
      this.process = process;
    }

    @Override
    protected @Nullable Object handleInvocation(
        Object proxy, Method method, @Nullable Object[] arguments) throws IOException {
      if (method.getName().equals("close")) {
        process.getOutputStream().close();
        Processes.onExit(process).completeOnTimeout(process, 10, TimeUnit.SECONDS).join().destroy();
        return null;
      }
      Call call =
          new Call(
              method.getName(), Stream.of(arguments).<JsonNode>map(JSON::valueToTree).toList());
      Reply reply = exchange(call).orElseThrow(this::ended);
      hasAnswered = true;
      if (reply.failure().isPresent()) {
        throw reply.failure().get().on(host);
      }
      return method.getReturnType() == void.class
          ? null
          : JSON.treeToValue(
              reply.result().orElse(NullNode.getInstance()),
              JSON.constructType(method.getGenericReturnType()));
    }

    private Optional<Reply> exchange(Call call) throws IOException {
      try {
        send(process.outputWriter(StandardCharsets.UTF_8), call);
      } catch (IOException e) {
        return Optional.empty(); // a broken pipe: the command has ended, and has said why
      }
      return next(process.inputReader(StandardCharsets.UTF_8), Reply.class);
    }

    private LodestoneException ended() {
      Process ending =
          Processes.onExit(process).completeOnTimeout(process, 2, TimeUnit.SECONDS).join();
      if (!hasAnswered && !ending.isAlive() && ending.exitValue() == RemoteProgram.SSH_FAILED) {
        return new UnreachableHostsException(host);
      }
      return new LodestoneException(
              "the connection to " + host + " was closed; see the messages above",
              "check that ssh reaches it, and that it runs this build of Lodestone as root")
          .remediedBy(RecoveryRemedy.COPY_PROGRAM);
    }
  }

  /** Answers calls until the input ends. */
  static void serve(RecoveryHost host, BufferedReader in, Writer out) throws IOException {
    for (Optional<Call> call = next(in, Call.class);
        call.isPresent();
        call = next(in, Call.class)) {
      send(out, answer(host, call.get()));
    }
  }

  private static Reply answer(RecoveryHost host, Call call) throws IOException {
    Method method =
        Stream.of(RecoveryHost.class.getMethods())
            .filter(one -> one.getName().equals(call.method()))
            .findFirst()
            .orElseThrow(
                () -> new IOException("the other machine runs a different release of Lodestone"));
    Object[] arguments = new Object[method.getParameterCount()];
    for (int i = 0; i < arguments.length; i++) {
      arguments[i] =
          JSON.treeToValue(
              call.arguments().get(i), JSON.constructType(method.getGenericParameterTypes()[i]));
    }
    try {
      return new Reply(
          Optional.ofNullable(method.invoke(host, arguments)).map(JSON::valueToTree),
          Optional.empty());
    } catch (ReflectiveOperationException e) {
      return new Reply(
          Optional.empty(), Optional.of(Failure.of(Objects.requireNonNullElse(e.getCause(), e))));
    }
  }

  private static void send(Writer out, Object message) throws IOException {
    out.write(MARK + JSON.writeValueAsString(message) + "\n");
    out.flush();
  }

  private static <T> Optional<T> next(BufferedReader in, Class<T> type) throws IOException {
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      int mark = line.indexOf(MARK);
      if (mark >= 0) {
        return Optional.of(JSON.readValue(line.substring(mark + MARK.length()), type));
      }
    }
    return Optional.empty();
  }
}
