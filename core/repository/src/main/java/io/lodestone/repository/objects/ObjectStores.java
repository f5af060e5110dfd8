package io.lodestone.repository.objects;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.RedactedAddresses;
import io.lodestone.settings.FilePaths;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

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
 *
 * <p><b>Supported API.</b>
 */
public final class ObjectStores {
  static final String AZURE = "azure://";

  private static final String S3 = "s3://";
  private static final String MINIO = "minio://";
  private static final String FILE = "file:";
  private static final int PAGE_KEYS = 1_000;

  /**
   * Addresses that would otherwise be taken for a folder: they lack a slash in the scheme, or the
   * scheme before credentials.
   */
  private static final Pattern ALMOST_REMOTE =
      Pattern.compile(
          "(?i)(s3|minio|azure|https?|arn:aws[a-z-]*:s3):|(s3|minio|azure)//|[^/.:][^/:]*:.*@");

  private static final Pattern MISTYPED =
      Pattern.compile("(?i)(s3|minio|azure)(?:a|n)?(?::/*|//+)([^/].*)");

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
    if (address.startsWith(S3)) {
      BucketAddress unused = BucketAddress.ofS3(address);
    } else if (address.startsWith(MINIO)) {
      BucketAddress unused = BucketAddress.ofMinio(address);
    } else if (address.startsWith(AZURE)) {
      AzureAddress unused = AzureAddress.parse(address);
    } else if (address.isEmpty()
        || (address.contains("://") && !address.startsWith(FILE + "///"))
        || ALMOST_REMOTE.matcher(address).lookingAt()) {
      throw new LodestoneException(
          "'" + RedactedAddresses.address(address) + "' is not a repository address",
          hint(address));
    } else {
      Path unused = localPath(address);
    }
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
        : "use a path, s3://bucket/prefix, s3://bucket/prefix?endpoint=https://host:port, minio://host:port/bucket/prefix or"
            + " azure://container/prefix";
  }

  /**
   * The address of a versioned S3 bucket as it was at a time. It can only be read. Fails for every
   * other kind of store.
   */
  public static String asOf(String text, Instant time) {
    String address = text.strip();
    if (!address.startsWith(S3) && !address.startsWith(MINIO)) {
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
    return Stream.of(S3, MINIO, AZURE).anyMatch(address.strip()::startsWith);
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
    if (address.startsWith(S3)) {
      BucketAddress bucket = BucketAddress.ofS3(address);
      return bucket.asOf().isPresent()
          ? past(bucket, credentials)
          : completed(
              bucket, credentials, client, keys -> new S3ObjectStore(bucket, credentials, keys));
    }
    if (address.startsWith(MINIO)) {
      BucketAddress bucket = BucketAddress.ofMinio(address);
      return bucket.asOf().isPresent()
          ? past(bucket, credentials.or(() -> Optional.of(MinioObjectStore.keysOfEnvironment())))
          : completed(
              bucket, credentials, client, keys -> new MinioObjectStore(bucket, credentials, keys));
    }
    if (address.startsWith(AZURE)) {
      AzureAddress container = AzureAddress.parse(address);
      AzureAccount account = AzureAccount.of(container, credentials, ClientEnvironment.variables());
      IntFunction<ObjectStore> clients = keys -> new AzureObjectStore(container, account, keys);
      return new ResumingStore(
          new CheckableBucket(
              client.apply(() -> clients.apply(PAGE_KEYS)),
              clients,
              Optional.empty(),
              credentials));
    }
    return new FileObjectStore(localPath(address));
  }

  private static ObjectStore past(
      BucketAddress bucket, Optional<ObjectStoreCredentials> credentials) {
    // The past does not change, and each listing of it has to pass all later versions.
    return ReadCachingStore.forReport(
        new ResumingStore(new PastBucket(bucket, credentials, PAGE_KEYS)));
  }

  private static ObjectStore completed(
      BucketAddress bucket,
      Optional<ObjectStoreCredentials> credentials,
      Function<Supplier<ObjectStore>, ObjectStore> connector,
      IntFunction<ObjectStore> clients) {
    ObjectStore client = connector.apply(() -> clients.apply(PAGE_KEYS));
    ObjectStore resuming =
        new ResumingStore(new CheckableBucket(client, clients, Optional.of(bucket), credentials));
    return bucket.conditionalWrites() ? resuming : new BallotStore(resuming);
  }

  /**
   * Whether opening {@code address} would send Azure's credentials to an account or endpoint that
   * it names, and that {@code known} does not.
   */
  public static boolean namesOtherAccount(String address, String known) {
    if (!address.strip().startsWith(AZURE)) {
      return false;
    }
    AzureAddress named = AzureAddress.parse(address);
    Optional<AzureAddress> here =
        Optional.of(known).filter(any -> any.startsWith(AZURE)).map(AzureAddress::parse);
    return (named.account().isPresent()
            && !named.account().equals(here.flatMap(AzureAddress::account)))
        || (named.endpoint().isPresent()
            && !named.endpoint().equals(here.flatMap(AzureAddress::endpoint)));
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
