package io.lodestone.repository.notes;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.TruncatedDataException;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.format.HeaderJson;
import io.lodestone.repository.format.SealedObject;
import io.lodestone.repository.objects.ObjectNames;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores series of small JSON documents about a lineage, encrypted like its contents. Each document
 * has a number within its series, and never changes. A damaged one counts as absent. Thread-safe.
 */
@NullMarked
public final class LineageNotes {
  private static final Logger LOG = LoggerFactory.getLogger(LineageNotes.class);
  private static final int MAX_BYTES = 1 << 20;

  private final EntryLog log;

  public LineageNotes(EntryLog log) {
    this.log = log;
  }

  /** Appends a record to a series. It is durable when this returns. */
  public void append(String series, Object document) throws IOException {
    String folder = folder(series);
    long last =
        ObjectNames.list(log.store(), folder).stream()
            .flatMapToLong(name -> log.names().numberOf(folder, name).stream())
            .max()
            .orElse(0);
    String name =
        String.format(
            Locale.ROOT, "%s%020d-%016x", folder, last + 1, ThreadLocalRandom.current().nextLong());
    log.store()
        .overwrite(
            name, SealedObject.inspection(log.cipher(), name, HeaderJson.write(document)).bytes());
  }

  /** Reads the last {@code count} documents of a series, the newest first. */
  public <T> List<T> newest(String series, Class<T> type, int count) throws IOException {

    List<T> documents = new ArrayList<>();
    for (String name :
        Iterables.limit(Lists.reverse(ObjectNames.list(log.store(), folder(series))), count)) {
      try {
        Notes.readSealed(log.store(), log.cipher(), name)
            .ifPresent(json -> documents.add(HeaderJson.read(type, name, json)));
      } catch (CorruptDataException | TruncatedDataException e) {
        LOG.atWarn().addKeyValue("object", name).log("ignoring a damaged or unauthenticated note");
      }
    }
    return documents;
  }

  /** Copies the notes that the same lineage in another repository lacks. Needs no keyset. */
  public void copyTo(EntryLog copy) throws IOException {
    Set<String> present = new HashSet<>(ObjectNames.list(copy.store(), root(copy)));
    for (String name : ObjectNames.list(log.store(), root(log))) {
      if (!present.contains(name)) {
        try (InputStream in = log.store().read(name, 0, MAX_BYTES)) {
          copy.store().overwrite(name, ByteString.readFrom(in));
        }
      }
    }
  }

  private String folder(String series) {
    return root(log) + series + "/";
  }

  public static String root(EntryLog log) {
    return log.names().root() + "notes/";
  }
}
