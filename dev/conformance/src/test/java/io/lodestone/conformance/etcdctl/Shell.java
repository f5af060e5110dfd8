package io.lodestone.conformance.etcdctl;

import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.lodestone.conformance.Contestant;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.FreePorts;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs the tools of one release against one contestant. Confined to one thread. */
final class Shell {
  private static final long TIMEOUT_SECONDS = 100;

  /** A tool that was stopped says with its exit code only that it was stopped. */
  private static final int STOPPED = -1;

  private final Tools tools;
  private final Contestant contestant;
  private final Path folder;
  private final Map<String, String> captured = new HashMap<>();

  /** Starts etcdctl, or what stands in for it. */
  interface Tools {
    /**
     * Starts one tool.
     *
     * @param program has the tool's name as its first word, and a file for its errors
     */
    Process start(ProcessBuilder program) throws IOException;

    static Tools of(EtcdRelease release) {
      return program -> {
        program.command().set(0, release.bin().resolve(program.command().get(0)).toString());
        return program.start();
      };
    }
  }

  /** {@code folder}, which exists, is the tools' working directory. */
  Shell(EtcdRelease tools, Contestant contestant, Path folder) {
    this(Tools.of(tools), contestant, folder);
  }

  Shell(Tools tools, Contestant contestant, Path folder) {
    this.tools = tools;
    this.contestant = contestant;
    this.folder = folder;
    captured.put("endpoint", contestant.endpoint());
    captured.put("nobody", "127.0.0.1:" + FreePorts.take());
  }

  /** Starts the step; {@link Running#finish} waits for it. */
  Running start(Step step) throws IOException {
    List<String> command = new ArrayList<>(List.of(step.tool()));
    step.words().forEach(word -> command.add(filledIn(word)));
    Path errors = Files.createTempFile(folder, "errors", ".txt");
    ProcessBuilder builder =
        new ProcessBuilder(command).directory(folder.toFile()).redirectError(errors.toFile());
    if (step.tool().equals("etcdctl")) {
      builder.environment().put("ETCDCTL_ENDPOINTS", contestant.endpoint());
    }
    step.variables().forEach((name, value) -> builder.environment().put(name, filledIn(value)));
    Process process = tools.start(builder);
    process.getOutputStream().write(step.input().getBytes(StandardCharsets.UTF_8));
    process.getOutputStream().close();
    return new Running(step, process, errors);
  }

  /** Runs the step in this shell and in another at once, and returns both outcomes. */
  List<Outcome> runBeside(Shell other, Step step) throws IOException, InterruptedException {
    if (step.later()) {
      long now = Instant.now().getEpochSecond();
      await().until(() -> Instant.now().getEpochSecond() > now);
    }
    Running here = start(step);
    Running there = other.start(step);
    return List.of(here.finish(), there.finish());
  }

  private String filledIn(String word) {
    String filled = word;
    for (Map.Entry<String, String> entry : captured.entrySet()) {
      filled = filled.replace("{" + entry.getKey() + "}", entry.getValue());
    }
    return filled;
  }

  /** A step in progress. */
  final class Running {
    private final Step step;
    private final Process process;
    private final Path errors;

    private Running(Step step, Process process, Path errors) {
      this.step = step;
      this.process = process;
      this.errors = errors;
    }

    /** Waits for the step's end, or for enough lines and then ends it. */
    Outcome finish() throws IOException, InterruptedException {
      String output = step.lines() == 0 ? everything() : someLines();
      if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        process.destroyForcibly();
        throw new IOException(step + " does not end");
      }
      capture(output);
      int code = step.lines() == 0 ? process.exitValue() : STOPPED;
      return new Outcome(code, output, Files.readString(errors));
    }

    private String everything() throws IOException {
      // Other bytes than UTF-8 stay distinct, so that they are compared too.
      ByteString bytes = ByteString.readFrom(process.getInputStream());
      return bytes.toString(
          bytes.isValidUtf8() ? StandardCharsets.UTF_8 : StandardCharsets.ISO_8859_1);
    }

    private String someLines() throws IOException {
      StringBuilder output = new StringBuilder();
      BufferedReader reader = process.inputReader(StandardCharsets.UTF_8);
      CompletableFuture<Void> deadline =
          new CompletableFuture<Void>().completeOnTimeout(null, TIMEOUT_SECONDS, TimeUnit.SECONDS);
      var unused = deadline.thenRun(process::destroy);
      for (int i = 0; i < step.lines(); i++) {
        String line = reader.readLine();
        if (line == null) {
          break;
        }
        output.append(line).append('\n');
      }
      process.destroy();
      if (!deadline.cancel(false)) {
        throw new IOException(
            step + " does not print " + step.lines() + " lines, only:\n" + output);
      }
      return output.toString();
    }

    private void capture(String output) {
      for (Map.Entry<String, Pattern> wanted : step.captures().entrySet()) {
        Matcher found = wanted.getValue().matcher(output);
        if (found.find()) {
          captured.put(wanted.getKey(), found.group(1));
        }
      }
    }
  }
}
