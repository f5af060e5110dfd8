package io.lodestone.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.cli.output.OutputOption;
import io.lodestone.operator.client.StatefulSetStatus;
import io.lodestone.operator.crd.EtcdBackupStatus;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@NullMarked
final class StatusDisplayTest {
  @Command
  private static final class Printing {
    @Mixin final OutputOption output = new OutputOption();
  }

  @Test
  void saysThatBackupOfStatefulSetIsNotEncrypted() {
    assertThat(print(/* encrypted= */ false, OutputOption.Form.TABLE)).contains("not encrypted");
    assertThat(print(/* encrypted= */ true, OutputOption.Form.TABLE)).doesNotContain("encrypted");
    assertThat(print(/* encrypted= */ false, OutputOption.Form.JSON))
        .containsIgnoringWhitespaces("\"encrypted\": false");
  }

  private static String print(boolean encrypted, OutputOption.Form form) {
    Printing command = new Printing();
    StringWriter text = new StringWriter();
    new CommandLine(command)
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setOut(new PrintWriter(text, true))
        .parseArgs("--output=" + form);
    StatusDisplay display = new StatusDisplay(/* onlyProblems= */ false);
    display.add(
        new StatefulSetStatus("shop/etcd", new EtcdBackupStatus(), encrypted, List.of(), List.of()),
        Instant.EPOCH);
    display.print(command.output);
    return text.toString();
  }
}
