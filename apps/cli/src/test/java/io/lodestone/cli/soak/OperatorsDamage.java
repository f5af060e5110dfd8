package io.lodestone.cli.soak;

import com.google.common.base.Splitter;
import com.google.common.collect.Iterables;
import com.google.common.collect.Streams;
import com.google.protobuf.ByteString;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.chain.LineageObjectNames;
import io.lodestone.repository.objects.MissingObjectException;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.StoredObject;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** What lifecycle rules, colleagues and disks do to a repository. Confined to one thread. */
final class OperatorsDamage {

  private final OperatedCluster cluster;
  private final Random random;

  /** The lineages of which an object was harmed. */
  private final Set<String> harmed = new HashSet<>();

  private int times;

  OperatorsDamage(OperatedCluster cluster, Random random) {
    this.cluster = cluster;
    this.random = random;
  }

  /** How often something was harmed. */
  int times() {
    return times;
  }

  boolean hasHarmed(Lineage lineage) {
    return harmed.contains(lineage.toString());
  }

  /**
   * Flips a bit of an object, cuts it or deletes it. First a folder is chosen, so that the many
   * entries of the log do not hide the few other objects.
   */
  void harmOne(OperatorsEvent how) throws IOException {
    try (ObjectStore store = cluster.store()) {
      Map<String, List<String>> byFolder =
          names(store).stream()
              .collect(
                  Collectors.groupingBy(
                      OperatorsDamage::kindOf, TreeMap::new, Collectors.toList()));
      if (byFolder.isEmpty()) {
        return;
      }
      String folder =
          random.nextBoolean() && byFolder.containsKey("log")
              ? "log"
              : any(List.copyOf(byFolder.keySet()));
      List<String> names = byFolder.get(folder);
      String name =
          any(
              random.nextBoolean()
                  ? names
                  : names.subList(Math.max(0, names.size() - 20), names.size()));
      note(name);
      times++;
      System.out.printf("    %s%n", name);
      harm(store, name, how);
    }
  }

  private void harm(ObjectStore store, String name, OperatorsEvent how) throws IOException {
    byte[] bytes;
    try (InputStream in = store.read(name, 0, Integer.MAX_VALUE)) {
      bytes = in.readAllBytes();
    } catch (MissingObjectException e) {
      return; // It was merged or has expired meanwhile.
    }
    if (how == OperatorsEvent.OBJECT_DELETED || bytes.length == 0) {
      store.delete(name);
    } else if (how == OperatorsEvent.OBJECT_CUT) {
      store.overwrite(name, ByteString.copyFrom(bytes, 0, random.nextInt(bytes.length)));
    } else {
      bytes[random.nextInt(bytes.length)] ^= 0x40;
      store.overwrite(name, ByteString.copyFrom(bytes));
    }
  }

  void emptyBucket() throws IOException {
    times++;
    try (ObjectStore store = cluster.store()) {
      for (String name : names(store)) {
        note(name);
        store.delete(name);
      }
    }
  }

  private void note(String name) {
    if (name.startsWith(LineageObjectNames.ROOT)) {
      harmed.add(Iterables.get(Splitter.on('/').split(name), 1));
    }
  }

  private static String kindOf(String name) {
    return Iterables.get(Splitter.on('/').split(name), 2, name);
  }

  private static List<String> names(ObjectStore store) throws IOException {
    return Streams.stream(store.list("", "")).map(StoredObject::name).toList();
  }

  private String any(List<String> names) {
    return names.get(random.nextInt(names.size()));
  }
}
