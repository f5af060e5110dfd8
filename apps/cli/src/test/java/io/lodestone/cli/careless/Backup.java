package io.lodestone.cli.careless;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;
import io.lodestone.cli.Cli;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** A repository, and the points that commands have promised to be in it. */
final class Backup {
  private final String address;
  private final Path folder;
  private final List<Promise> promises = new ArrayList<>();
  private final Set<Promise> proved = new HashSet<>();
  private final Map<String, Path> keysets = new HashMap<>();
  private Map<Path, String> scanned = Map.of();

  /** A revision that must be restorable with a keyset that the operator has saved. */
  record Promise(Cluster cluster, String lineage, long revision, Path keyset, boolean marked) {}

  /** {@code folder} has the objects as files, also those of a bucket. */
  Backup(String address, Path folder) {
    this.address = address;
    this.folder = folder;
  }

  static Backup in(Path folder) {
    return new Backup(folder.toString(), folder);
  }

  String address() {
    return address;
  }

  List<Promise> promises() {
    return List.copyOf(promises);
  }

  Collection<Path> keysets() {
    return keysets.values();
  }

  /** Adds a point to a lineage that has had a promise, and so has a known keyset. */
  void promiseAgain(Cluster cluster, String lineage, long revision, boolean marked) {
    Optional.ofNullable(keysets.get(lineage))
        .ifPresent(keyset -> promise(new Promise(cluster, lineage, revision, keyset, marked)));
  }

  void promise(Promise promise) {
    keysets.putIfAbsent(promise.lineage(), promise.keyset());
    if (!promises.contains(promise)) {
      promises.add(promise);
    }
  }

  /** Ends promises that the operator has given up by a retention rule. */
  void release(Predicate<Promise> givenUp) {
    promises.removeIf(givenUp);
  }

  /** The lineages that have files here. */
  Set<String> lineages() throws IOException {
    return files().keySet().stream()
        .map(folder::relativize)
        .filter(file -> file.startsWith("lineages") && file.getNameCount() > 2)
        .map(file -> file.getName(1).toString())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Every file with its size and time. */
  Map<Path, String> files() throws IOException {
    Map<Path, String> files = new TreeMap<>();
    Files.walkFileTree(
        folder,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            files.put(file, attributes.size() + " bytes at " + attributes.lastModifiedTime());
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
            if (e instanceof NoSuchFileException) {
              return FileVisitResult.CONTINUE; // not yet created, or just removed by an agent
            }
            throw e;
          }
        });
    return files;
  }

  /** Checks the new files and promises, and after any change one earlier promise. */
  void checkChanges(Shell shell, long step) throws Exception {
    Map<Path, String> files = files();
    if (!files.equals(scanned)) {
      for (Path file :
          Sets.difference(files.entrySet(), scanned.entrySet()).stream()
              .map(Map.Entry::getKey)
              .toList()) {
        Canaries.assertNoneIn(file);
      }
      if (!files.keySet().containsAll(scanned.keySet())) {
        proved.clear();
      } else if (!promises.isEmpty()) {
        proved.remove(promises.get((int) (step % promises.size())));
      }
      assertThat(shell.ask("backup export --repository " + address).out())
          .as("%s, read without a keyset", address)
          .doesNotContain(Cluster.CANARY);
      scanned = files;
    }
    proveTheRest(shell);
  }

  void checkAll(Shell shell) throws Exception {
    proved.clear();
    proveTheRest(shell);
  }

  private void proveTheRest(Shell shell) throws Exception {
    for (Promise promise : promises) {
      if (proved.add(promise)) {
        Cli.Outcome export =
            shell.ask(
                "backup export --raw --repository "
                    + address
                    + " --keyset "
                    + promise.keyset()
                    + " --lineage "
                    + promise.lineage()
                    + " --at "
                    + promise.revision());
        assertThat(export.exitCode()).as("%s in %s: %s", promise, address, export.err()).isZero();
        Map<String, String> keys = new TreeMap<>();
        export
            .jsonLines()
            .forEach(row -> keys.put(row.path("key").asText(), row.path("value").asText()));
        assertThat(promise.cluster().keysAt(promise.revision()))
            .as("%s in %s", promise, address)
            .contains(keys);
      }
    }
  }
}
