package io.lodestone.operator.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.cli.Lodestone;
import io.lodestone.json.JsonMappers;
import io.lodestone.sandbox.JavaProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Runs the program with only a kubeconfig, a folder for keysets, and the bucket's credentials. */
@NullMarked
record Laptop(HelmRelease release) {
  record Result(int exitCode, String out, String err) {
    /** Returns the report of a command that must have succeeded. */
    @CanIgnoreReturnValue
    JsonNode report() throws IOException {
      assertThat(exitCode).as(err + out).isZero();
      return JsonMappers.plain().readTree(out);
    }

    /** Returns the messages of a command that must have failed. */
    String refusal() {
      assertThat(exitCode).as(err + out).isEqualTo(1);
      return err;
    }
  }

  /** Adds {@code --statefulset} and {@code --output json}. */
  Result run(String... arguments) throws IOException, InterruptedException {
    TestNamespace here = release.here();
    Path home = Files.createDirectories(here.node().folder().resolve("laptop-" + here.name()));
    List<String> command =
        new ArrayList<>(JavaProgram.command(Lodestone.class, List.of(), arguments));
    command.addAll(List.of("--statefulset=" + here.name() + "/" + release.name(), "--output=json"));
    Path out = home.resolve("out");
    Path err = home.resolve("err");
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectOutput(out.toFile()).redirectError(err.toFile());
    builder.environment().clear();
    builder
        .environment()
        .putAll(
            Map.of(
                "KUBECONFIG",
                here.node().kubeconfig().toString(),
                "LODESTONE_CONFIG",
                home.resolve("agent.yaml").toString(),
                "AWS_EC2_METADATA_DISABLED",
                "true",
                "AWS_ACCESS_KEY_ID",
                "test-access",
                "AWS_SECRET_ACCESS_KEY",
                "test-secret"));
    Process process = builder.start();
    try {
      Result result = new Result(process.waitFor(), Files.readString(out), Files.readString(err));
      System.out.println("$ lodestone " + String.join(" ", arguments) + "\n" + result.err());
      assertThat(result.out() + result.err()).doesNotContain("test-secret");
      return result;
    } finally {
      process.destroyForcibly();
    }
  }
}
