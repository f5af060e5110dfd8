package io.lodestone.repository.recovery;

import com.google.protobuf.ByteString;
import io.lodestone.repository.chain.IdempotentCreate;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.format.HeaderJson;
import io.lodestone.repository.format.InspectionHeader;
import io.lodestone.repository.format.OpenedObject;
import io.lodestone.repository.format.SealedObject;
import io.lodestone.repository.format.Sha256;
import io.lodestone.repository.format.UnauthenticatedException;
import io.lodestone.repository.objects.MissingObjectException;
import io.lodestone.repository.objects.ObjectNames;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Stores the plans of recoveries, numbered from 1, and which machines have joined each. The first
 * machine proposes a plan, and the others find it. Thread-safe.
 */
public final class RecoveryRecords {
  private static final String ROOT = "recoveries/";
  private static final Pattern PLAN = Pattern.compile(ROOT + "([0-9]{10})/plan.json");
  private static final String JOINED = "joined-";
  private static final String WITHDRAWN = "withdrawn";
  private static final int MAX_BYTES = 64 << 10;

  private final ObjectStore store;
  private final ContentCipher cipher;

  public RecoveryRecords(Repository repository) {
    this.store = repository.store();
    this.cipher = repository.cipher();
  }

  /** The number of the newest plan; 0 if there is none. */
  public long newest() throws IOException {
    return ObjectNames.list(store, ROOT).stream()
        .map(PLAN::matcher)
        .filter(Matcher::matches)
        .mapToLong(name -> Long.parseLong(name.group(1)))
        .max()
        .orElse(0);
  }

  /**
   * Reads a plan, which anyone may have written. Fails with a {@code CorruptDataException} if it is
   * damaged.
   */
  public <T> T read(long number, Class<T> type) throws IOException {
    return HeaderJson.read(type, plan(number), bytes(number));
  }

  /**
   * Fails unless the keyset, if there is one, vouches for this plan. Call it before following the
   * plan, since that names the peers that a restored member trusts.
   */
  public void requireAuthentic(long number, Object plan) throws IOException {
    if (!cipher.requiresAuthentication()) {
      return;
    }
    ByteString stored = bytes(number);
    if (!HeaderJson.read(plan.getClass(), plan(number), stored).equals(plan)
        || !isSealed(seal(number, stored))) {
      throw new UnauthenticatedException(
          plan(number),
          "if nobody has begun this recovery, delete "
              + folder(number)
              + " in the repository. If an earlier build has begun it, finish it with that build,"
              + " or allow unauthenticated backups");
    }
  }

  private boolean isSealed(String name) throws IOException {
    try (InputStream in = store.read(name, 0, MAX_BYTES)) {
      OpenedObject<InspectionHeader> seal = OpenedObject.inspection(name, in, cipher);
      return seal.header().name().equals(name) && seal.authenticate();
    } catch (MissingObjectException e) {
      return false;
    }
  }

  /** Stores a plan; false if another one has that number. */
  public boolean propose(long number, Object plan) throws IOException {
    ByteString json = HeaderJson.write(plan);
    if (cipher.newest().isPresent()) {
      String seal = seal(number, json);
      store.overwrite(seal, SealedObject.inspection(cipher, seal, json).bytes());
    }
    return IdempotentCreate.create(store, plan(number), json);
  }

  private ByteString bytes(long number) throws IOException {
    try (InputStream in = store.read(plan(number), 0, MAX_BYTES)) {
      return ByteString.readFrom(in);
    }
  }

  private static String plan(long number) {
    return folder(number) + "plan.json";
  }

  /** The encrypted object whose authenticated name vouches for these bytes of a plan. */
  private static String seal(long number, ByteString plan) {
    return folder(number) + "seal-" + Sha256.of(plan).hex();
  }

  /** Records that a machine has begun to follow a plan. */
  public void join(long number, String host) throws IOException {
    store.overwrite(joined(number, host), ByteString.copyFromUtf8(host));
  }

  /** Records that a machine has left a plan before it moved any data, and may join it again. */
  public void leave(long number, String host) throws IOException {
    store.delete(joined(number, host));
  }

  /** Returns how many machines follow a plan. */
  public int joined(long number) throws IOException {
    return ObjectNames.list(store, folder(number) + JOINED).size();
  }

  public boolean isWithdrawn(long number) throws IOException {
    return store.size(folder(number) + WITHDRAWN).isPresent();
  }

  /** Records that a plan was undone. */
  public void withdraw(long number) throws IOException {
    store.overwrite(folder(number) + WITHDRAWN, ByteString.copyFromUtf8(WITHDRAWN));
  }

  /** Whether a plan still waits for machines, and this one has not joined it before. */
  public boolean isOpen(long number, String host, int machines) throws IOException {
    List<String> names = ObjectNames.list(store, folder(number));
    return !names.contains(folder(number) + WITHDRAWN)
        && !names.contains(joined(number, host))
        && names.stream().filter(name -> name.startsWith(folder(number) + JOINED)).count()
            < machines;
  }

  private static String joined(long number, String host) {
    return folder(number) + JOINED + Sha256.of(ByteString.copyFromUtf8(host)).hex();
  }

  private static String folder(long number) {
    return String.format(Locale.ROOT, "%s%010d/", ROOT, number);
  }
}
