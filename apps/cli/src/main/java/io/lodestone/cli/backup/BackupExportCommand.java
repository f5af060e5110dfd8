package io.lodestone.cli.backup;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.cli.option.KubernetesStorageOptions;
import io.lodestone.cli.option.PointOption;
import io.lodestone.cli.option.RepositoryQueryOptions;
import io.lodestone.cli.output.KeyPrinter;
import io.lodestone.cli.output.KeyValueFormatOptions;
import io.lodestone.cli.output.ObjectProblems;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.process.Ending;
import io.lodestone.kubernetes.backup.ClusterObjects;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Implements {@code backup export}, which writes all keys of one revision or time as JSON lines.
 */
@Command(
    name = "export",
    mixinStandardHelpOptions = true,
    description = {
      "Exports all keys at a point as JSON, one object per line, ordered by their last"
          + " change.",
      "Text goes in 'key' and 'value', and binary data in 'keyBase64' and"
          + " 'valueBase64' as Base64.",
      "Kubernetes objects go in 'object' unless --raw is given. With -o yaml, each is"
          + " a document as kubectl shows it."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  lodestone backup export --raw --repository file:/backups/prod > keys.jsonl",
      "  lodestone backup export --prefix /registry/pods/ --at 48213 --repository file:/backups/prod | jq .object"
    })
public final class BackupExportCommand implements Callable<Ending> {
  @Spec private CommandSpec command;
  @Mixin private final RepositoryQueryOptions query = new RepositoryQueryOptions();
  @Mixin private final PointOption point = new PointOption();

  @Option(names = "--prefix", paramLabel = "P", description = "only keys with this prefix")
  private ByteString prefix = ByteString.EMPTY;

  @Mixin private final KeyValueFormatOptions values = new KeyValueFormatOptions();
  @Mixin private final KubernetesStorageOptions storage = new KubernetesStorageOptions();
  @Mixin private final OutputOption output = new OutputOption(OutputOption.Form.JSON);

  @Override
  public Ending call() throws IOException {
    return query.ask(point.target(), this::export);
  }

  private Ending export(RepositoryQueryOptions.Chosen backup) throws IOException {
    try (ClusterObjects cluster = storage.backup(backup.contents()).at(backup.state())) {
      KeyPrinter printer =
          new KeyPrinter(
              cluster, values, output, new ObjectProblems(command.commandLine().getErr()));
      cluster.state().rows(KeyRange.prefix(prefix), row -> printer.printItem(row.keyValue()));
      return Ending.failedIf(printer.hasFailed());
    }
  }
}
