package io.lodestone.repository.objects;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.RedactedAddresses;
import io.lodestone.settings.FilePaths;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Opens a store from an address:
 *
 * <pre>{@code
 * /path  or  file:/path  or  file:///path
 * s3://bucket/prefix?endpoint=https://host:port&region=eu-central-1&path-style=true
 * minio://host:port/bucket/prefix?tls=false
 * azure://container/prefix?account=NAME
 * }</pre>
 *
 * <p>Opening does not talk to the store yet.
 */
public final class ObjectStores {
  private static final String FILE = "file:";
  private static final int PAGE_KEYS = 1_000;

  /**
   * Addresses that would otherwise be taken for a folder: they lack a slash in the scheme, or the
   * scheme before credentials.
   */
  private static final Pattern ALMOST_REMOTE =
      Pattern.compile(
          "(?i)(%1$s|https?|arn:aws[a-z-]*:s3):|(%1$s)//|[^/.:][^/:]*:.*@"
              .formatted(StorageBackends.schemePattern()));

  private static final Pattern MISTYPED =
      Pattern.compile("(?i)(" + StorageBackends.schemePattern() + ")(?:a|n)?(?::/*|//+)([^/].*)");

  private ObjectStores() {}

  /** Takes credentials from the environment, as the store's own tools do. */
  public static ObjectStore open(String address) {
    return open(address, Optional.empty());
  }

  public static ObjectStore open(String address, ObjectStoreCredentials credentials) {
    return open(address, Optional.of(credentials));
  }

  /** Refuses an address that cannot be parsed, as opening the store would. */
  public static void check(String text) {
    String address = text.strip();
    if (StorageBackends.parse(address).isPresent()) {
      return;
    }
    if (address.isEmpty()
        || (address.contains("://") && !address.startsWith(FILE + "///"))
        || ALMOST_REMOTE.matcher(address).lookingAt()) {
      throw new LodestoneException(
          "'" + RedactedAddresses.address(address) + "' is not a repository address",
          hint(address));
    }
    Path unused = localPath(address);
  }

  /** A hint that repeats the address as it was meant, if that is plain and shows no secret. */
  private static String hint(String address) {
    Optional<String> meant = ProviderUrls.toAddress(address);
    if (meant.isPresent()) {
      return "did you mean '" + meant.get() + "'";
    }
    Matcher mistyped = MISTYPED.matcher(address);
    boolean harmless = RedactedAddresses.address(address).equals(address);
    return mistyped.matches() && harmless
        ? "did you mean " + mistyped.group(1).toLowerCase(Locale.ROOT) + "://" + mistyped.group(2)
        : "use a path, " + StorageBackends.describeExamples();
  }

  /**
   * The address of a versioned S3 bucket as it was at a time. It can only be read. Fails for every
   * other kind of store.
   */
  public static String asOf(String text, Instant time) {
    String address = text.strip();
    if (StorageBackends.parse(address).filter(StoreAddress::takesPastTime).isEmpty()) {
      throw new LodestoneException(
          RedactedAddresses.address(address) + " cannot be read as it was at another time",
          "that needs a versioned S3 bucket; roll back other stores with their own tools");
    }
    String past = address + (address.contains("?") ? "&" : "?") + "as-of=" + time;
    check(past);
    return past;
  }

  /** Whether the store at this address is reached over a network. */
  public static boolean isRemote(String address) {
    return StorageBackends.of(address).isPresent();
  }

  /** Takes these credentials, or else those in the environment. */
  public static ObjectStore open(String text, Optional<ObjectStoreCredentials> credentials) {
    return connect(text, credentials, Supplier::get);
  }

  /**
   * The same for a continuous backup: a small request without an answer is soon repeated on a new
   * connection.
   */
  public static ObjectStore openReconnecting(
      String text, Optional<ObjectStoreCredentials> credentials) {
    return connect(text, credentials, ReconnectingStore::new);
  }

  private static ObjectStore connect(
      String text,
      Optional<ObjectStoreCredentials> credentials,
      Function<Supplier<ObjectStore>, ObjectStore> client) {
    String address = text.strip();
    check(address);
    Optional<StoreAddress> remote = StorageBackends.parse(address);
    if (remote.isEmpty()) {
      return new FileObjectStore(localPath(address));
    }
    StoreAddress place = remote.get();
    Optional<ObjectStore> past = place.past(credentials, PAGE_KEYS);
    if (past.isPresent()) {
      // The past does not change, and each listing of it has to pass all later versions.
      return ReadCachingStore.forReport(new ResumingStore(past.get()));
    }
    IntFunction<ObjectStore> clients = place.clients(credentials);
    ObjectStore connected = client.apply(() -> clients.apply(PAGE_KEYS));
    ObjectStore resuming =
        new ResumingStore(
            new CheckableBucket(connected, clients, place, credentials, InstantSource.system()));
    return place.conditionalWrites() ? resuming : new BallotStore(resuming);
  }

  /**
   * Whether opening {@code address} would send this machine's credentials to another server or
   * account than opening {@code known} does.
   */
  public static boolean namesOtherAccount(String address, String known) {
    Optional<StoreAddress> named = StorageBackends.parse(address);
    Optional<StoreAddress> here = StorageBackends.parse(known);
    return named.isPresent()
        && (!server(named.get()).equals(here.flatMap(ObjectStores::server))
            || named.get().namesOtherAccount(here));
  }

  /** The host and port of the endpoint. */
  private static Optional<String> server(StoreAddress address) {
    return address.endpoint().map(url -> url.getRawAuthority().toLowerCase(Locale.ROOT));
  }

  /** The folder that the address names, if it is on this machine. */
  public static Optional<Path> folder(String address) {
    return isRemote(address) ? Optional.empty() : Optional.of(localPath(address.strip()));
  }

  private static Path localPath(String address) {
    return address.startsWith(FILE)
        ? FilePaths.parse(address.substring(FILE.length()).replaceFirst("^/+", "/"))
        : FilePaths.parse(address);
  }
}
