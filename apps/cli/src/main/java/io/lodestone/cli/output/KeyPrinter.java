package io.lodestone.cli.output;

import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.kubernetes.backup.ClusterObjects;
import io.lodestone.kubernetes.codec.DecodedValue;
import io.lodestone.kubernetes.codec.StorageCodec;
import java.io.IOException;
import java.util.Optional;

/**
 * Prints keys with their values for {@code backup get} and {@code backup export}. In YAML, a
 * Kubernetes object stands alone, as kubectl prints it. Confined to one thread.
 */
public final class KeyPrinter {
  private final ClusterObjects cluster;
  private final KeyValueFormatOptions format;
  private final OutputOption output;
  private final ObjectProblems problems;

  public KeyPrinter(
      ClusterObjects cluster,
      KeyValueFormatOptions format,
      OutputOption output,
      ObjectProblems problems) {
    this.cluster = cluster;
    this.format = format;
    this.output = output;
    this.problems = problems;
  }

  /** Prints the one key that was asked for, with all its numbers. */
  public void printAlone(KeyValue row) throws IOException {
    Optional<DecodedValue> object = decode(row);
    long revision = cluster.state().revision();
    if (output.isYaml() && object.isPresent()) {
      output.printYaml(format.secrets().shown(object.get()));
    } else if (!output.isTable()) {
      output.print(format.json(row, object).put("atRevision", revision));
    } else {
      output.print(
          new Report()
              .fact("key", format.shown(row.getKey()))
              .fact("atRevision", revision)
              .fact("modRevision", row.getModRevision())
              .fact("createRevision", row.getCreateRevision())
              .fact("version", row.getVersion())
              .fact("lease", row.getLease() == 0 ? "none" : Long.toHexString(row.getLease()))
              .fact("size", new Report.Size(row.getValue().size()))
              .fact("value", format.shownValue(row.getValue(), object)));
    }
  }

  /** Prints one of many keys. */
  public void printItem(KeyValue row) throws IOException {
    Optional<DecodedValue> object = decode(row);
    if (output.isYaml() && object.isPresent()) {
      output.printYaml(format.secrets().shown(object.get()));
    } else if (!output.isTable()) {
      output.printItem(format.json(row, object));
    } else {
      output.println(format.shown(row.getKey()));
      output.println(format.shownValue(row.getValue(), object));
    }
  }

  /** Tables and JSON show keys, which an unreadable value does not prevent. YAML shows objects. */
  public boolean hasFailed() {
    return output.isYaml() && problems.hasFailed();
  }

  /**
   * A table shows a custom resource as the JSON that it is, which spares reading its definition.
   */
  private boolean staysAsStored(KeyValue row) {
    return format.showsBytes()
        || (output.isTable()
            && !StorageCodec.hasMagic(row.getValue())
            && cluster
                .layout()
                .parse(row.getKey())
                .filter(ref -> ref.type().isCustom())
                .isPresent());
  }

  private Optional<DecodedValue> decode(KeyValue row) throws IOException {
    Optional<DecodedValue> object = staysAsStored(row) ? Optional.empty() : cluster.decode(row);
    object.ifPresent(value -> problems.check(row.getKey(), value));
    return object;
  }
}
