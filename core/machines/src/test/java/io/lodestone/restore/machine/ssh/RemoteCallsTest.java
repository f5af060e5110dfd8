package io.lodestone.restore.machine.ssh;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.api.BuildInfo;
import io.lodestone.sandbox.JavaProgram;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.io.StringReader;
import java.io.StringWriter;
import java.io.Writer;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
final class RemoteCallsTest {
  private static final RemoteCalls<Sum> PROTOCOL = new RemoteCalls<>(Sum.class);

  interface Sum extends Closeable {
    @RemoteCalls.Pipelined
    void add(int number);

    int reset();
  }

  static final class Server implements Sum {
    private int sum;

    public static void main(String[] arguments) throws IOException {
      System.out.println("a greeting of the login shell");
      PROTOCOL.serve(
          new Server(),
          new BufferedReader(new InputStreamReader(System.in, UTF_8)),
          new OutputStreamWriter(System.out, UTF_8));
    }

    @Override
    public void add(int number) {
      sum = Math.addExact(sum, number);
    }

    @Override
    public int reset() {
      int before = sum;
      sum = 0;
      return before;
    }

    @Override
    public void close() {}
  }

  @Test
  void reportsPipelinedFailureBeforeSendingNextCall() throws Exception {
    try (Sum sum = PROTOCOL.connect("far", JavaProgram.command(Server.class, List.of()))) {
      for (int i = 0; i < 100; i++) {
        sum.add(1);
      }
      sum.add(Integer.MAX_VALUE);

      assertThatThrownBy(sum::reset).hasMessageContainingAll("far: ", "overflow");
      assertThat(sum.reset()).isEqualTo(100);
    }
  }

  @Test
  void refusesOtherInputWithoutPrintingIt() {
    BufferedReader input = new BufferedReader(new StringReader("{\"settings\": \"secret\"}"));

    assertThatThrownBy(() -> PROTOCOL.serve(new Server(), input, Writer.nullWriter()))
        .hasMessage("the input is not a call of another machine");
  }

  @Test
  void refusesBuildThatDoesNotKnowTheCommand() throws Exception {
    try (Sum sum = PROTOCOL.connect("far", List.of("sh", "-c", "exit 2"))) {
      assertThatThrownBy(sum::reset).hasMessage("far: Lodestone there is another build");
    }
  }

  @Test
  void refusesCallOfAnotherBuildBeforeRunningIt() throws Exception {
    Server server = new Server();
    BuildInfo own = new BuildInfo("1.0", "aaa");
    String call =
        "lodestone-remote {\"build\": {\"version\": \"1.0\", \"commit\": \"%s\"},"
            + " \"method\": \"add\", \"arguments\": [%d]}\n";
    String calls =
        call.formatted("bbb", 1) + call.formatted("aaa", 10) + call.formatted("unknown", 100);
    StringWriter replies = new StringWriter();

    new RemoteCalls<>(Sum.class, own)
        .serve(server, new BufferedReader(new StringReader(calls)), replies);

    assertThat(server.reset()).isEqualTo(110);
    assertThat(replies.toString())
        .containsOnlyOnce("is 1.0 (commit aaa), but this is 1.0 (commit bbb)");
  }
}
