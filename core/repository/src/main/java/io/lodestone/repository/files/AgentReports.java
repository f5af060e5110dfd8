package io.lodestone.repository.files;

import com.google.common.hash.Hashing;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.format.HeaderJson;
import io.lodestone.repository.format.SealedObject;
import io.lodestone.repository.notes.Notes;
import io.lodestone.repository.objects.ObjectStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Stores the last {@link AgentReport} of each machine that backs up one history. Reports are
 * encrypted like the backup. Thread-safe.
 */
@NullMarked
public record AgentReports(ObjectStore store, ContentCipher cipher, long history) {
  /** How often an agent repeats a report that has not changed. */
  public static final Duration INTERVAL = Duration.ofMinutes(5);

  public void write(AgentReport report) throws IOException {
    String name = nameOf(report.host());
    store.overwrite(name, SealedObject.inspection(cipher, name, HeaderJson.write(report)).bytes());
  }

  /** Fails if the report is damaged, or needs another key. */
  public Optional<AgentReport> of(String host) throws IOException {
    return read(nameOf(host));
  }

  /** Returns the names of all reports. */
  public List<String> names() throws IOException {
    List<String> names = new ArrayList<>();
    try {
      store.list(folder(), "").forEachRemaining(object -> names.add(object.name()));
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    return names;
  }

  /** Reads one of the {@link #names}. Fails as {@link #of} does. */
  public Optional<AgentReport> read(String name) throws IOException {
    return Notes.readSealed(store, cipher, name)
        .map(json -> HeaderJson.read(AgentReport.class, name, json));
  }

  private String nameOf(String host) {
    return folder() + Hashing.sha256().hashString(host, StandardCharsets.UTF_8);
  }

  private String folder() {
    return "requests/" + Long.toHexString(history) + "/agents/";
  }
}
