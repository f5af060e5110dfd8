package io.lodestone.repository.objects.s3;

import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.concurrent.Retries;
import io.lodestone.repository.objects.BucketProtection;
import io.lodestone.repository.objects.BucketProtection.State;
import io.lodestone.repository.objects.FolderListing;
import io.lodestone.repository.objects.MissingObjectException;
import io.lodestone.repository.objects.ObjectNames;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.OrderedListing;
import io.lodestone.repository.objects.RefusedStoreException;
import io.lodestone.repository.objects.ServerFailures;
import io.lodestone.repository.objects.StoredObject;
import io.lodestone.repository.objects.TaggedObject;
import io.lodestone.repository.objects.UnreachableStoreException;
import io.lodestone.tls.ReloadingSecret;
import io.minio.BucketArgs;
import io.minio.BucketExistsArgs;
import io.minio.GetBucketVersioningArgs;
import io.minio.GetObjectArgs;
import io.minio.GetObjectLockConfigurationArgs;
import io.minio.GetObjectResponse;
import io.minio.Http;
import io.minio.ListObjectsArgs;
import io.minio.ObjectArgs;
import io.minio.PutObjectArgs;
import io.minio.RemoveObjectArgs;
import io.minio.Result;
import io.minio.StatObjectArgs;
import io.minio.credentials.AwsEnvironmentProvider;
import io.minio.credentials.ChainedProvider;
import io.minio.credentials.Credentials;
import io.minio.credentials.MinioEnvironmentProvider;
import io.minio.credentials.Provider;
import io.minio.errors.ErrorResponseException;
import io.minio.errors.InvalidResponseException;
import io.minio.errors.MinioException;
import io.minio.errors.ServerException;
import io.minio.messages.Item;
import io.minio.messages.ObjectLockConfiguration;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.security.ProviderException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Stores objects in a bucket of a MinIO server, through MinIO's own client. Server errors and
 * timeouts are retried with growing pauses before they are reported. Thread-safe.
 */
final class MinioObjectStore implements ObjectStore {
  private static final int ATTEMPTS = 5;
  private static final Duration FIRST_PAUSE = Duration.ofMillis(100);
  private static final Duration LONGEST_PAUSE = Duration.ofMillis(800);
  private static final String USUAL_REGION = "us-east-1";

  /**
   * If a proxy or a web server answers with a page that is not XML, only the message has the
   * status.
   */
  private static final Pattern PAGE_STATUS = Pattern.compile("Response code: ([45][0-9]{2})");

  private final BucketAddress address;
  private final Provider provider;
  private final List<MinioConnection> connections = new CopyOnWriteArrayList<>();
  private volatile MinioConnection connection;
  private volatile Optional<String> clientRegion;
  private final int pageKeys;

  /**
   * @param pageKeys how many objects to list by one request
   */
  MinioObjectStore(
      BucketAddress address, Optional<ObjectStoreCredentials> credentials, int pageKeys) {
    requireBucket(address.bucket());
    this.address = address;
    this.pageKeys = pageKeys;
    this.provider = provider(credentials);
    this.clientRegion = address.region().or(() -> Optional.of(USUAL_REGION));
    this.connection = connect(clientRegion);
  }

  private MinioConnection connect(Optional<String> region) {
    MinioConnection made = new MinioConnection(address, provider, region);
    connections.add(made);
    return made;
  }

  /** Fails at once for a name that the client would refuse at each request. */
  private static void requireBucket(String name) {
    try {
      var unused = BucketExistsArgs.builder().bucket(name).build();
    } catch (IllegalArgumentException e) {
      throw new LodestoneException(e.getMessage(), "correct the bucket in the address", e);
    }
  }

  private static Provider provider(Optional<ObjectStoreCredentials> credentials) {
    if (credentials.isEmpty()) {
      return new ChainedProvider(new MinioEnvironmentProvider(), new AwsEnvironmentProvider());
    }
    ObjectStoreCredentials keys = credentials.get();
    return () ->
        new Credentials(keys.accessKey(), keys.secretKey(), keys.sessionToken().orElse(null), null);
  }

  @Override
  public String location() {
    String endpoint = address.endpoint().orElseThrow().toString();
    return "minio"
        + endpoint.substring(endpoint.indexOf(':'))
        + "/"
        + address.bucket()
        + "/"
        + address.writtenPrefix();
  }

  @Override
  public boolean create(String name, ByteString bytes) throws IOException {
    return attempt(
        "create " + name,
        () -> {
          try {
            put(name, bytes, Map.of(address.dialect().header(), address.dialect().value()));
            return true;
          } catch (ErrorResponseException e) {
            if (S3Dialect.isAlreadyExists(status(e), e.errorResponse().code())) {
              return false;
            }
            throw e;
          }
        });
  }

  @Override
  public void overwrite(String name, ByteString bytes) throws IOException {
    attempt(
        "write " + name,
        () -> {
          put(name, bytes, Map.of());
          return true;
        });
  }

  private void put(String name, ByteString bytes, Map<String, String> headers)
      throws MinioException {
    PutObjectArgs.Builder request = PutObjectArgs.builder();
    place(request, name);
    Map<String, String> all = new HashMap<>(headers);
    address.encryption().ifPresent(encryption -> all.putAll(encryption.headers()));
    request.extraHeaders(new Http.Headers(all));
    connection.put(request, bytes);
  }

  @Override
  public InputStream read(String name, long offset, long length) throws IOException {
    if (length == 0) {
      return new ByteArrayInputStream(new byte[0]);
    }
    return attempt(
        "read " + name,
        () -> {
          try {
            GetObjectArgs.Builder request = GetObjectArgs.builder();
            place(request, name);
            request.extraHeaders(new Http.Headers(address.dialect().readHeaders()));
            GetObjectResponse answer =
                connection.client().getObject(request.offset(offset).length(length).build());
            return answer.headers().get(IgnoredRangeBody.CONTENT_RANGE) == null
                ? new IgnoredRangeBody(answer, offset, length)
                : answer;
          } catch (ErrorResponseException e) {
            if (status(e) == 416) {
              return new ByteArrayInputStream(new byte[0]);
            }
            if (isMissing(e)) {
              throw new MissingObjectException(location(), name);
            }
            throw e;
          }
        });
  }

  @Override
  public OptionalLong size(String name) throws IOException {
    return attempt(
        "look for " + name,
        () -> {
          try {
            StatObjectArgs.Builder request = StatObjectArgs.builder();
            place(request, name);
            return OptionalLong.of(connection.client().statObject(request.build()).size());
          } catch (ErrorResponseException e) {
            if (isMissing(e)) {
              return OptionalLong.empty();
            }
            throw e;
          }
        });
  }

  @Override
  public Iterator<StoredObject> list(String prefix, String startAfter) {
    return new OrderedListing(new Listing(prefix, startAfter), location(), startAfter);
  }

  /** Continues after the last object that it has returned if a page could not be fetched. */
  private final class Listing implements Iterator<StoredObject> {
    private final String prefix;
    private String last;

    /** Empty before the first page, and after one could not be fetched. */
    private Optional<Iterator<Result<Item>>> items = Optional.empty();

    private Optional<StoredObject> next = Optional.empty();

    Listing(String prefix, String startAfter) {
      this.prefix = prefix;
      this.last = startAfter;
    }

    private Iterator<Result<Item>> begin() {
      ListObjectsArgs.Builder request = ListObjectsArgs.builder();
      request.bucket(address.bucket());
      request.prefix(address.prefix() + prefix).recursive(true).maxKeys(pageKeys);
      if (!last.isEmpty()) {
        request.startAfter(address.prefix() + last);
      }
      return connection.client().listObjects(request.build()).iterator();
    }

    @Override
    public boolean hasNext() {
      if (next.isEmpty()) {
        try {
          next = attempt("list " + prefix, this::fetch);
        } catch (InterruptedIOException e) {
          throw new UncheckedIOException(e);
        }
      }
      return next.isPresent();
    }

    private Optional<StoredObject> fetch() throws MinioException {
      Iterator<Result<Item>> following = items.orElseGet(this::begin);
      items = Optional.of(following);
      try {
        if (!following.hasNext()) {
          return Optional.empty();
        }
        Item item = following.next().get();
        last = item.objectName().substring(address.prefix().length());
        return Optional.of(new StoredObject(last, item.size()));
      } catch (MinioException | IllegalStateException e) {
        items = Optional.empty();
        throw e;
      }
    }

    @Override
    public StoredObject next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      StoredObject result = next.orElseThrow();
      next = Optional.empty();
      return result;
    }
  }

  @Override
  public FolderListing listFolder(String folder) throws IOException {
    ListObjectsArgs request =
        ListObjectsArgs.builder()
            .bucket(address.bucket())
            .prefix(address.prefix() + folder)
            .delimiter("/")
            .maxKeys(pageKeys)
            .build();
    return attempt(
        "list " + folder,
        () -> {
          List<StoredObject> listed = new ArrayList<>();
          for (Result<Item> result : connection.client().listObjects(request)) {
            Item item = result.get();
            listed.add(
                new StoredObject(
                    item.objectName().substring(address.prefix().length()), item.size()));
          }
          return FolderListing.of(folder, listed);
        });
  }

  @Override
  public void delete(String name) throws IOException {
    attempt(
        "delete " + name,
        () -> {
          RemoveObjectArgs.Builder request = RemoveObjectArgs.builder();
          place(request, name);
          connection.client().removeObject(request.build());
          return true;
        });
  }

  @Override
  public Optional<TaggedObject> readTagged(String name) throws IOException {
    try (GetObjectResponse answer = attempt("read " + name, () -> getWhole(name))) {
      return TaggedObject.read(name, answer, answer.headers().get("ETag"));
    }
  }

  private GetObjectResponse getWhole(String name) throws MinioException {
    GetObjectArgs.Builder request = GetObjectArgs.builder();
    place(request, name);
    try {
      return connection.client().getObject(request.build());
    } catch (ErrorResponseException e) {
      if (isMissing(e)) {
        throw new MissingObjectException(location(), name);
      }
      throw e;
    }
  }

  @Override
  public boolean replaceIfUnchanged(String name, TaggedObject object) throws IOException {
    return attempt(
        "write " + name,
        () -> {
          try {
            put(name, object.bytes(), Map.of("If-Match", object.tag()));
            return true;
          } catch (ErrorResponseException e) {
            if (status(e) == S3Failures.PRECONDITION_FAILED || isMissing(e)) {
              return false;
            }
            throw e;
          }
        });
  }

  @Override
  public Optional<BucketProtection> protection() throws IOException {
    State versions = versions();
    try {
      return Optional.of(attempt("read the object lock settings", () -> withLock(versions)));
    } catch (RefusedStoreException e) {
      return Optional.of(new BucketProtection(versions, State.UNKNOWN, Optional.empty()));
    }
  }

  private State versions() throws IOException {
    GetBucketVersioningArgs request =
        GetBucketVersioningArgs.builder().bucket(address.bucket()).build();
    try {
      return State.ofVersioning(
          attempt(
                  "read the versioning status",
                  () -> connection.client().getBucketVersioning(request))
              .status()
              .name());
    } catch (RefusedStoreException e) {
      return State.UNKNOWN;
    }
  }

  private BucketProtection withLock(State versions) throws MinioException {
    try {
      ObjectLockConfiguration lock =
          connection
              .client()
              .getObjectLockConfiguration(
                  GetObjectLockConfigurationArgs.builder().bucket(address.bucket()).build());
      return new BucketProtection(
          versions,
          State.ON,
          Optional.ofNullable(lock.duration())
              .map(
                  time ->
                      BucketProtection.retention(
                          lock.mode().name(), time.duration(), time.unit().name())));
    } catch (ErrorResponseException e) {
      // The client renames S3's code.
      if (Set.of(BucketProtection.NO_LOCK, "NoSuchObjectLockConfiguration")
          .contains(e.errorResponse().code())) {
        return new BucketProtection(versions, State.OFF, Optional.empty());
      }
      throw e;
    }
  }

  /** The keys in MinIO's or Amazon's variables, for the other client. */
  static ObjectStoreCredentials keysOfEnvironment() {
    try {
      Credentials found = provider(Optional.empty()).fetch();
      return new ObjectStoreCredentials(
          ReloadingSecret.fixed(found.accessKey()),
          ReloadingSecret.fixed(found.secretKey()),
          Optional.ofNullable(found.sessionToken()).map(ReloadingSecret::fixed));
    } catch (ProviderException e) {
      throw S3Failures.noCredentials("read the bucket's versions", S3Failures.SET_KEYS, e);
    }
  }

  @Override
  public void close() {
    for (MinioConnection made : connections) {
      try {
        made.close();
      } catch (Exception e) {
        throw new IllegalStateException("cannot close the client of " + location(), e);
      }
    }
  }

  private <A extends ObjectArgs> void place(ObjectArgs.Builder<?, A> request, String name) {
    BucketArgs.Builder<?, A> inBucket = request;
    inBucket.bucket(address.bucket());
    request.object(address.prefix() + ObjectNames.checked(name));
  }

  private interface Request<T> {
    T send() throws MinioException;
  }

  /**
   * Sends a request, and sends it once more if it was signed for another region than the server's.
   */
  private <T> T inItsRegion(Request<T> request) throws MinioException {
    MinioConnection used = connection;
    Optional<String> usedRegion = clientRegion;
    try {
      return send(request);
    } catch (ErrorResponseException e) {
      Optional<String> named =
          S3Failures.bucketRegion(
              status(e), name -> Optional.ofNullable(e.response().header(name)));
      boolean elsewhere =
          (named.isPresent() && !named.equals(usedRegion))
              || e.errorResponse().code().equals(S3Failures.OTHER_REGION);
      if (!elsewhere) {
        throw e;
      }
      goTo(named, used);
      return send(request);
    }
  }

  private synchronized void goTo(Optional<String> region, MinioConnection refused) {
    if (connection == refused) {
      connection = connect(region);
      clientRegion = region;
    }
  }

  private <T> T attempt(String action, Request<T> request) throws InterruptedIOException {
    requireCredentials(action);
    try {
      return Retries.get(
          Retries.<T>upTo(ATTEMPTS)
              .handle(UnreachableStoreException.class)
              .withBackoff(FIRST_PAUSE, LONGEST_PAUSE)
              .withJitter(0.1),
          () -> once(action, request));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting to try again");
    }
  }

  private <T> T once(String action, Request<T> request) {
    try {
      return inItsRegion(request);
    } catch (MinioException e) {
      throw failed(action, e);
    }
  }

  /** Sends a request. Turns other failures into a MinioException, such as that of a certificate. */
  private static <T> T send(Request<T> request) throws MinioException {
    try {
      return request.send();
    } catch (IllegalStateException e) {
      throw new MinioException(e.getCause() == null ? e : e.getCause());
    }
  }

  /** Called before a request, since the client wraps this failure differently with each request. */
  private void requireCredentials(String action) {
    try {
      provider.fetch();
    } catch (ProviderException e) {
      throw S3Failures.noCredentials(action + " in " + location(), S3Failures.SET_KEYS, e);
    }
  }

  private LodestoneException failed(String action, MinioException e) {
    String where = action + " in " + location();
    if (isUnmarkedRefusal(e) && connection.usesProxy()) {
      return ServerFailures.refusedByProxy(where, e);
    }
    if (e instanceof ErrorResponseException refusal) {
      return S3Failures.refused(where, status(refusal), refusal.errorResponse().code(), e);
    }
    if (e instanceof ServerException server) {
      return S3Failures.refused(where, server.statusCode(), "", e);
    }
    Matcher page = PAGE_STATUS.matcher(String.valueOf(e.getMessage()));
    if (e instanceof InvalidResponseException && page.find()) {
      return S3Failures.refused(where, Integer.parseInt(page.group(1)), "", e);
    }
    return ServerFailures.unreachable(where, "add ?tls=false to the address", e);
  }

  /** For an answer without a body, the client makes an error code up. */
  private static boolean isUnmarkedRefusal(MinioException e) {
    if (e instanceof ErrorResponseException refusal) {
      return status(refusal) == S3Failures.FORBIDDEN
          && refusal.errorResponse().code().equals("AccessDenied")
          && !S3Failures.isFromStore(refusal.response().headers().names());
    }
    return e instanceof InvalidResponseException
        && String.valueOf(e.getMessage()).contains("Response code: " + S3Failures.FORBIDDEN);
  }

  private static boolean isMissing(ErrorResponseException e) {
    return status(e) == S3Failures.NOT_FOUND && !e.errorResponse().code().equals("NoSuchBucket");
  }

  private static int status(ErrorResponseException e) {
    return e.response().code();
  }
}
