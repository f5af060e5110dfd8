package io.lodestone.repository.notes;

import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.RedactedAddresses;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.IdempotentCreate;
import io.lodestone.repository.chain.MirroredLog;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.HeaderJson;
import io.lodestone.repository.format.Sha256;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.objects.StoredObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Opens the second repositories to which lineages were copied, when a reader first meets damage. A
 * copy leaves its address in the original. Thread-safe.
 */
public final class SecondRepositories implements AutoCloseable {

  /** What a copy leaves in the original. */
  private record Copied(String address) {
    Copied {
      Objects.requireNonNull(address);
    }
  }

  private final ObjectStore original;

  private final List<ObjectStore> given = new ArrayList<>();

  /** All stores that have to be closed, by address. */
  private final Map<String, ObjectStore> opened = new LinkedHashMap<>();

  private final Map<String, List<EntryLog>> byLineage = new HashMap<>();
  private final Set<String> announced = ConcurrentHashMap.newKeySet();

  public SecondRepositories(ObjectStore original) {
    this.original = original;
  }

  /** Records where a copy of a log is. A failure to write is a warning. */
  public static void record(EntryLog log, String address, Consumer<String> warnings) {
    OptionalWrites.tryWrite("the address of the copy", warnings, () -> record(log, address));
  }

  private static void record(EntryLog log, String address) throws IOException {
    String absolute =
        ObjectStores.folder(address)
            .map(path -> "file:" + path.toAbsolutePath().normalize())
            .orElse(address.strip());
    long hash =
        Long.parseUnsignedLong(
            Sha256.of(ByteString.copyFromUtf8(absolute)).hex().substring(0, 16), 16);
    boolean unused =
        IdempotentCreate.create(
            log.store(), log.names().copy(hash), HeaderJson.write(new Copied(absolute)));
  }

  /** Adds a second repository that a person has named. It is closed with this object. */
  public synchronized void add(ObjectStore store) {
    opened.put(store.location(), store);
    given.add(store);
  }

  /** The log, which reads from its copies what is damaged in it. */
  public EntryLog mirror(EntryLog log, DamageListener listener, Consumer<String> warnings) {
    return new MirroredLog(
        log,
        new MirroredLog.Mirrors() {
          @Override
          public List<EntryLog> open() throws IOException {
            return copiesOf(log, warnings);
          }

          @Override
          public void used(EntryLog copy, Damage damage) {
            if (announced.add(log.names().lineage())) {
              listener.found(
                  log,
                  List.of(damage),
                  "reading damaged objects from the second repository " + copy.store().location());
            }
          }
        });
  }

  private synchronized List<EntryLog> copiesOf(EntryLog log, Consumer<String> warnings)
      throws IOException {
    String lineage = log.names().lineage();
    if (!byLineage.containsKey(lineage)) {
      List<EntryLog> copies = new ArrayList<>();
      given.forEach(store -> addIfCopy(log, () -> store, store.location(), copies, warnings));
      for (String address : given.isEmpty() ? recorded(log) : List.<String>of()) {
        addIfCopy(log, () -> open(address), RedactedAddresses.address(address), copies, warnings);
      }
      byLineage.put(lineage, List.copyOf(copies));
    }
    return byLineage.get(lineage);
  }

  private static List<String> recorded(EntryLog log) throws IOException {
    List<String> addresses = new ArrayList<>();
    Iterator<StoredObject> listed = log.store().list(log.names().copies(), "");
    while (listed.hasNext()) {
      Notes.read(log.store(), listed.next().name(), Copied.class)
          .map(Copied::address)
          .ifPresent(addresses::add);
    }
    return addresses;
  }

  /** What a bucket holds must not send this machine's credentials to another server. */
  private ObjectStore open(String address) {
    String here = original.location();
    if (ObjectStores.isRemote(here) && ObjectStores.namesOtherAccount(address, here)) {
      throw new LodestoneException("it is on another server", "specify it explicitly");
    }
    return opened.computeIfAbsent(address, ObjectStores::open);
  }

  private static void addIfCopy(
      EntryLog log,
      Supplier<ObjectStore> store,
      String address,
      List<EntryLog> copies,
      Consumer<String> warnings) {
    try {
      EntryLog copy = new EntryLog(store.get(), log.cipher(), log.lineage());
      if (isCopy(copy, log)) {
        copies.add(copy);
      } else {
        warnings.accept(
            "the second repository " + address + " has no copy of lineage " + log.lineage());
      }
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      warnings.accept(
          "cannot use the second repository "
              + address
              + ": "
              + e.getMessage()
              + "; pass its address as the second repository, or restore from it");
    }
  }

  /** False if the copy is empty, or has another history under the same name. */
  private static boolean isCopy(EntryLog copy, EntryLog original) throws IOException {
    long last = copy.lastKnownSeq().orElse(0);
    if (last == 0) {
      return false;
    }
    for (long seq : List.of(Math.min(last, original.lastKnownSeq().orElse(1)), last - 1, 2L)) {
      Optional<EntryHeader> here = seq > 1 ? original.readableHeader(seq) : Optional.empty();
      Optional<EntryHeader> there =
          here.isPresent() ? copy.readableHeader(here.get().firstSeq()) : Optional.empty();
      if (there.isPresent()
          && there.get().firstSeq() == here.get().firstSeq()
          && there.get().firstSeq() > 1) {
        return there.get().previous().equals(here.get().previous());
      }
    }
    return true;
  }

  @Override
  public synchronized void close() {
    opened.values().forEach(ObjectStore::close);
  }
}
