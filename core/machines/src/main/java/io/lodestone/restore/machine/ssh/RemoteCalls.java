package io.lodestone.restore.machine.ssh;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.NullNode;
import com.google.common.reflect.AbstractInvocationHandler;
import com.google.common.reflect.Reflection;
import io.lodestone.api.BuildInfo;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Remedy;
import io.lodestone.concurrent.Processes;
import io.lodestone.json.JsonMappers;
import io.lodestone.restore.machine.find.Platforms;
import io.lodestone.restore.remedy.RecoveryRemedy;
import io.lodestone.restore.root.RootPrograms;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Carries the calls of an interface over the standard input and output of a command such as ssh:
 * one line of JSON for each call, and one for each result. Data, files and passwords travel only
 * there, so the other machine needs no credentials, and no command line has a secret. Both machines
 * must run the same build, so the calls have no version.
 */
public final class RemoteCalls<T extends AutoCloseable> {

  private static final JsonMapper JSON =
      JsonMappers.withOptionalsAndTimes().addModule(Platforms.serviceTypes()).build();

  /** Begins each line, since a login shell may print others. */
  private static final String MARK = "lodestone-remote ";

  /** The exit code of a build that does not know the command. */
  private static final int USAGE_ERROR = 2;

  /** The replies to so many calls fit into a pipe, so neither side blocks the other. */
  private static final int MAX_UNANSWERED = 16;

  /**
   * Marks a void method that returns before its reply arrives, so that bulk data do not wait for
   * round trips. A later call throws its failure; an unmarked one does so before it is sent.
   */
  @Retention(RetentionPolicy.RUNTIME)
  @Target(ElementType.METHOD)
  public @interface Pipelined {}

  private record Call(BuildInfo build, String method, List<JsonNode> arguments) {}

  private record Reply(Optional<JsonNode> result, Optional<Failure> failure) {
    static Reply of(Throwable cause) {
      return new Reply(Optional.empty(), Optional.of(Failure.of(cause)));
    }
  }

  private record Failure(
      String message, String hint, boolean damage, List<RecoveryRemedy> remedies) {
    static Failure of(Throwable cause) {
      if (!(cause instanceof LodestoneException known)) {
        return new Failure(
            FailureText.of(cause), "fix the cause, and run the command again", false, List.of());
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

  private final Class<T> api;
  private final BuildInfo build;

  /** The interface must not overload a method. */
  public RemoteCalls(Class<T> api) {
    this(api, BuildInfo.current());
  }

  RemoteCalls(Class<T> api, BuildInfo build) {
    this.api = api;
    this.build = build;
  }

  /** Starts a command that runs {@link #serve} on another machine. Its errors go to ours. */
  public T connect(String host, List<String> command) throws IOException {
    Process process =
        RootPrograms.trusted(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    return Reflection.newProxy(api, new Client(host, process));
  }

  private final class Client extends AbstractInvocationHandler {
    private final String host;
    private final Process process;
    private boolean hasAnswered;
    private boolean pipeIsBroken;
    private int unanswered;

    Client(String host, Process process) {
      this.host = host;
      this.process = process;
    }

    @Override
    protected @Nullable Object handleInvocation(
        Object proxy, Method method, @Nullable Object[] arguments) throws IOException {
      if (method.getName().equals("close")) {
        if (!pipeIsBroken) {
          process.getOutputStream().close();
        }
        Processes.onExit(process).completeOnTimeout(process, 10, TimeUnit.SECONDS).join().destroy();
        return null;
      }
      Call call =
          new Call(
              build,
              method.getName(),
              Stream.of(arguments).<JsonNode>map(JSON::valueToTree).toList());
      boolean pipelined = method.isAnnotationPresent(Pipelined.class);
      while (unanswered > (pipelined ? MAX_UNANSWERED : 0)) {
        Reply unused = awaitReply();
      }
      submit(call);
      if (pipelined) {
        return null;
      }
      Reply reply = awaitReply();
      return method.getReturnType() == void.class
          ? null
          : JSON.treeToValue(
              reply.result().orElse(NullNode.getInstance()),
              JSON.constructType(method.getGenericReturnType()));
    }

    private void submit(Call call) {
      try {
        send(process.outputWriter(StandardCharsets.UTF_8), call);
        unanswered++;
      } catch (IOException e) {
        pipeIsBroken = true;
        throw ended(); // the command has ended, and has said why
      }
    }

    private Reply awaitReply() throws IOException {
      Reply reply = nextReply(process.inputReader(StandardCharsets.UTF_8)).orElseThrow(this::ended);
      unanswered--;
      hasAnswered = true;
      if (reply.failure().isPresent()) {
        throw reply.failure().get().on(host);
      }
      return reply;
    }

    private LodestoneException ended() {
      Process ending =
          Processes.onExit(process).completeOnTimeout(process, 2, TimeUnit.SECONDS).join();
      if (!hasAnswered && !ending.isAlive()) {
        RemoteProgram.requireLogin(host, ending.exitValue());
        if (ending.exitValue() == USAGE_ERROR) {
          return Failure.of(otherBuild("another build")).on(host);
        }
      }
      return new LodestoneException(
              "the connection to " + host + " was closed; see the messages above",
              "check that ssh reaches it, and that it runs this build of Lodestone as root")
          .remediedBy(RecoveryRemedy.COPY_PROGRAM);
    }
  }

  /** Answers calls until the input ends. */
  public void serve(T host, BufferedReader in, Writer out) throws IOException {
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      if (!line.startsWith(MARK)) {
        throw new IOException("the input is not a call of another machine");
      }
      send(out, answer(host, JSON.readValue(line.substring(MARK.length()), Call.class)));
    }
  }

  private static LodestoneException otherBuild(String builds) {
    return new LodestoneException(
            "Lodestone there is " + builds, "install the same build on both machines")
        .remediedBy(RecoveryRemedy.COPY_PROGRAM);
  }

  /** A library that runs without the program does not know its commit. */
  private boolean isOtherBuild(BuildInfo caller) {
    return !caller.equals(build)
        && Stream.of(caller, build).noneMatch(one -> one.commit().equals(BuildInfo.UNKNOWN));
  }

  private Reply answer(T host, Call call) throws IOException {
    Optional<Method> found =
        Stream.of(api.getMethods()).filter(one -> one.getName().equals(call.method())).findFirst();
    if (isOtherBuild(call.build()) || found.isEmpty()) {
      return Reply.of(otherBuild(build + ", but this is " + call.build()));
    }
    Method method = found.get();
    method.setAccessible(true); // The interface need not be public.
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
      return Reply.of(Objects.requireNonNullElse(e.getCause(), e));
    }
  }

  private void send(Writer out, Object message) throws IOException {
    out.write(MARK + JSON.writeValueAsString(message) + "\n");
    out.flush();
  }

  private Optional<Reply> nextReply(BufferedReader in) throws IOException {
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      int start = line.indexOf(MARK);
      if (start >= 0) {
        return Optional.of(JSON.readValue(line.substring(start + MARK.length()), Reply.class));
      }
    }
    return Optional.empty();
  }
}
