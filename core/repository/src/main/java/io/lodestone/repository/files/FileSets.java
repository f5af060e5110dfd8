package io.lodestone.repository.files;

import com.google.protobuf.ByteString;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.format.FileSetHeader;
import io.lodestone.repository.format.HeaderJson;
import io.lodestone.repository.format.OpenedObject;
import io.lodestone.repository.format.SealedObject;
import io.lodestone.repository.objects.MissingObjectException;
import io.lodestone.repository.objects.ObjectNames;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.remedy.RepositoryRemedy;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Stores each machine's history of {@link FileSet}s. A set is never stored or accepted in the
 * clear: it has private keys, and a recovery writes it to the machine as root. Thread-safe.
 */
public final class FileSets {
  /** The most bytes that the files of one set may have. */
  public static final int MAX_BYTES = 8 << 20;

  private static final String ROOT = "files/";
  private static final Pattern NAME = Pattern.compile(ROOT + "([^/]+)/([0-9]{20})");
  private static final int MAX_CHECK_BYTES = 1024;

  record Check(Instant at) {
    Check {
      Objects.requireNonNull(at);
    }
  }

  private final ObjectStore store;
  private final ContentCipher cipher;

  public FileSets(ObjectStore store, ContentCipher cipher) {
    this.store = store;
    this.cipher = cipher;
  }

  /** Fails with a hint unless sets can be added. */
  public void requireKeyset() {
    if (cipher.newest().isEmpty()) {
      throw new InvalidConfigException(
              "files can be kept only in an encrypted backup, because they contain private keys",
              "create a keyset, and configure the backup with it")
          .remediedBy(RepositoryRemedy.MAKE_KEYSET);
    }
  }

  /** Adds a set, which is durable when this returns. */
  public void add(String host, FileSet set) throws IOException {
    requireKeyset();
    String name = String.format(Locale.ROOT, "%s%020d", folder(host), set.at().toEpochMilli());
    store.overwrite(name, SealedObject.fileSet(cipher, name, HeaderJson.write(set)).bytes());
  }

  /** Records that a machine's newest set had its current files at this time. */
  public void recordCheck(String host, Instant at) throws IOException {
    store.overwrite(checkName(host), HeaderJson.write(new Check(at)));
  }

  /** The last such time. Empty if the machine's backup records none, as in earlier builds. */
  public Optional<Instant> lastCheck(String host) throws IOException {
    String name = checkName(host);
    try (InputStream in = store.read(name, 0, MAX_CHECK_BYTES)) {
      return Optional.of(HeaderJson.read(Check.class, name, ByteString.readFrom(in)).at());
    } catch (MissingObjectException e) {
      return Optional.empty();
    }
  }

  private static String checkName(String host) {
    return folder(host) + "checked.json";
  }

  /** The machines that have sets. */
  public List<String> hosts() throws IOException {
    return names(ROOT).stream()
        .map(name -> NAME.matcher(name).replaceFirst("$1"))
        .distinct()
        .toList();
  }

  /** The set that a machine had at a time, or else its oldest one; empty if it has none. */
  public Optional<FileSet> at(String host, Instant time) throws IOException {
    List<String> names = names(folder(host));
    if (names.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        read(
            names.stream()
                .filter(name -> !timeOf(name).isAfter(time))
                .reduce(names.get(0), (older, newer) -> newer)));
  }

  private static Instant timeOf(String name) {
    return Instant.ofEpochMilli(Long.parseLong(NAME.matcher(name).replaceFirst("$2")));
  }

  private FileSet read(String name) throws IOException {
    try (InputStream in = store.read(name, 0, SealedObject.MAX_BYTES)) {
      OpenedObject<FileSetHeader> object = OpenedObject.fileSet(name, in, cipher);
      if (!name.equals(object.header().name()) || object.header().encryption().isEmpty()) {
        throw object.badHeader("it has another name, or is not encrypted");
      }
      return HeaderJson.read(FileSet.class, name, OpenedObject.document(object));
    }
  }

  /**
   * The names of the sets that {@link #at} returns for any machine and any time from this one on.
   */
  public List<String> namesInUseSince(Instant time) throws IOException {
    Map<String, String> lastBefore = new TreeMap<>();
    List<String> inUse = new ArrayList<>();
    for (String name : names(ROOT)) {
      if (timeOf(name).isAfter(time)) {
        inUse.add(name);
      } else {
        lastBefore.put(NAME.matcher(name).replaceFirst("$1"), name);
      }
    }
    inUse.addAll(lastBefore.values());
    return inUse;
  }

  private void copy(String name, FileSets to) throws IOException {
    try (InputStream in = store.read(name, 0, SealedObject.MAX_BYTES)) {
      to.store.overwrite(name, ByteString.readFrom(in));
    }
  }

  /** Copies the sets that another repository lacks, as they are stored. */
  public void copyTo(FileSets copy) throws IOException {
    List<String> missing = new ArrayList<>(names(ROOT));
    if (!missing.isEmpty()) {
      missing.removeAll(copy.names(ROOT));
    }
    for (String name : missing) {
      copy(name, copy);
    }
  }

  private static String folder(String host) {
    return ROOT + host.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9.-]|^\\.", "_") + "/";
  }

  private List<String> names(String prefix) throws IOException {
    return ObjectNames.list(store, prefix).stream().filter(NAME.asMatchPredicate()).toList();
  }
}
