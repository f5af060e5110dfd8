package io.lodestone.inspect;

import io.lodestone.api.KeyRange;
import io.lodestone.api.KeyText;
import io.lodestone.api.Quantities;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.inspect.SizeCounter.Line;
import io.lodestone.kubernetes.codec.EncryptionConfiguration;
import io.lodestone.kubernetes.codec.EncryptionKeyId;
import io.lodestone.kubernetes.codec.StorageCodec;
import io.lodestone.kubernetes.resource.KeyLayout;
import io.lodestone.repository.contents.BackupContents;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reports which prefixes hold the most bytes in the newest state of a backup. A prefix is a key up
 * to its last slash. If the backup has objects of Kubernetes, also reports their bytes by type and
 * namespace.
 */
final class KeyspaceInspection implements Inspection {
  static final int SHOWN = 10;
  private static final double MOST = 0.5;
  private static final long MANY_BYTES = 256 << 20;

  private final BackupContents contents;
  private final StorageCodec codec = new StorageCodec(EncryptionConfiguration.NONE);

  /**
   * @param contents read once, up to the newest revision
   */
  KeyspaceInspection(BackupContents contents) {
    this.contents = contents;
  }

  @Override
  public String name() {
    return "keys";
  }

  @Override
  public List<InspectionFinding> inspect() throws IOException {
    SizeCounter all = new SizeCounter();
    SizeCounter prefixes = new SizeCounter();
    SizeCounter objects = new SizeCounter();
    contents.rows(
        KeyRange.all(),
        contents.newestRevision(),
        row -> {
          KeyValue keyValue = row.keyValue();
          long bytes = keyValue.getKey().size() + (long) keyValue.getValue().size();
          all.add("", bytes);
          prefixes.add(SizeCounter.prefix(KeyText.of(keyValue.getKey())), bytes);
          typeAndNamespace(keyValue).ifPresent(type -> objects.add(type, bytes));
        });
    List<InspectionFinding> seen = new ArrayList<>();
    Line total = all.isEmpty() ? new Line("", 0, 0) : all.top(1, Line::count).get(0);
    seen.add(InspectionFinding.fine("cluster", format(total)));
    prefixes.top(SHOWN, Line::bytes).forEach(line -> seen.add(prefix(line, total)));
    objects
        .top(SHOWN, Line::bytes)
        .forEach(line -> seen.add(InspectionFinding.fine("objects " + line.name(), format(line))));
    return seen;
  }

  /** Of an object that is encrypted at rest, only its key tells type and namespace. */
  private Optional<String> typeAndNamespace(KeyValue row) {
    Optional<EncryptionKeyId> encryption = EncryptionKeyId.of(row.getValue());
    if (encryption.isEmpty()) {
      return codec.typeAndNamespace(row.getValue());
    }
    String place =
        KeyLayout.DEFAULT.parse(row.getKey()).map(ref -> ref.typeAndNamespace() + ", ").orElse("");
    return Optional.of(place + encryption.get().describe());
  }

  private static InspectionFinding prefix(Line line, Line total) {
    String subject = "prefix " + (line.name().isEmpty() ? "without a slash" : line.name());
    return prefix(subject, format(line), line.bytes(), total.bytes());
  }

  /** The finding about a prefix: a warning if it has most of a large keyspace. */
  static InspectionFinding prefix(String subject, String size, long bytes, long totalBytes) {
    boolean much = totalBytes > MANY_BYTES && bytes > MOST * totalBytes;
    return much
        ? InspectionFinding.warning(
            subject,
            size + ": more than half of the total",
            "check what is stored there, and whether anything deletes it; etcd is meant for"
                + " a few gigabytes at most")
        : InspectionFinding.fine(subject, size);
  }

  private static String format(Line line) {
    return format(line.count(), line.bytes());
  }

  static String format(long keys, long bytes) {
    return Quantities.count(keys, "key") + ", " + Quantities.bytes(bytes);
  }
}
