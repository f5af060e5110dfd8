package io.lodestone.repository.objects.s3;

import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.objects.AwsHttpClients;
import io.lodestone.repository.objects.BucketProtection;
import io.lodestone.repository.objects.ClientEnvironment;
import io.lodestone.repository.objects.CompleteResponseBody;
import io.lodestone.repository.objects.FolderListing;
import io.lodestone.repository.objects.MissingObjectException;
import io.lodestone.repository.objects.ObjectNames;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.OrderedListing;
import io.lodestone.repository.objects.ReportsOverload;
import io.lodestone.repository.objects.ServerFailures;
import io.lodestone.repository.objects.StoredObject;
import io.lodestone.repository.objects.TaggedObject;
import io.lodestone.repository.objects.UnreachableStoreException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.client.config.ClientOverrideConfiguration;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsRegionProvider;
import software.amazon.awssdk.regions.providers.DefaultAwsRegionProviderChain;
import software.amazon.awssdk.retries.StandardRetryStrategy;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * Stores objects in an S3 bucket, through the AWS SDK. Server errors and timeouts are retried with
 * growing pauses before they are reported. Thread-safe.
 */
final class S3ObjectStore implements ObjectStore, ReportsOverload {
  private static final int ATTEMPTS = 5;
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(60);
  private static final String USUAL_REGION = "us-east-1";

  /**
   * Finds the right region in the message with which S3 refuses a request that was signed for
   * another one.
   */
  private static final Pattern REGION = Pattern.compile("expecting '([a-z0-9-]+)'");

  private final BucketAddress address;
  private final DefaultAwsCredentials found;
  private final OverloadRecorder overloads = new OverloadRecorder();
  private final Function<String, S3Client> clients;
  private final List<S3Client> made = new CopyOnWriteArrayList<>();
  private final S3Uploads uploads;
  private final int pageKeys;
  private volatile S3Client client;

  /**
   * @param pageKeys how many objects to list by one request
   */
  S3ObjectStore(BucketAddress address, Optional<ObjectStoreCredentials> credentials, int pageKeys) {
    this(address, credentials, pageKeys, GoogleTokens.of(address, ClientEnvironment.variables()));
  }

  S3ObjectStore(
      BucketAddress address,
      Optional<ObjectStoreCredentials> credentials,
      int pageKeys,
      Optional<GoogleTokens> google) {
    this.address = address;
    this.found = new DefaultAwsCredentials(google);
    this.pageKeys = pageKeys;
    this.uploads = new S3Uploads(address.dialect());
    AwsCredentialsProvider provider = credentials.map(S3ObjectStore::provider).orElse(found);
    this.clients = region -> client(address, region, provider);
    this.client = make(firstRegion(address, new DefaultAwsRegionProviderChain()));
  }

  /**
   * The region for the first request. Any region will do, since the refusal of a wrong one names
   * the right one.
   *
   * @param configured finds the region of this machine's variables, profile or instance
   */
  static String firstRegion(BucketAddress address, AwsRegionProvider configured) {
    if (address.region().isPresent() || address.endpoint().isPresent()) {
      return address.region().orElse(USUAL_REGION);
    }
    try {
      return configured.getRegion().id();
    } catch (SdkClientException e) {
      return USUAL_REGION; // the SDK reports in this way that no region is configured
    }
  }

  /**
   * The client sends a body only after the server has agreed to it. MinIO refuses objects that
   * exist without reading them, and hangs up; without that wait, the next requests would get closed
   * connections, and fail.
   *
   * <p>A body is not signed in chunks. That would copy it three times, some servers store the
   * chunks' signatures, and Ceph 16 rejects an empty body in that form.
   */
  private S3Client client(
      BucketAddress address, String region, AwsCredentialsProvider credentials) {
    Apache5HttpClient.Builder http =
        AwsHttpClients.forBucket(address.caFile(), address.endpoint())
            .connectionTimeout(CONNECT_TIMEOUT)
            .socketTimeout(READ_TIMEOUT);
    boolean google = address.dialect() == S3Dialect.GCS;
    S3ClientBuilder builder =
        S3Client.builder()
            .httpClientBuilder(google ? new GoogleHttpClient.Builder(http, credentials) : http)
            .credentialsProvider(credentials)
            .region(Region.of(region))
            .forcePathStyle(address.pathStyle())
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .serviceConfiguration(
                c -> c.expectContinueThresholdInBytes(0L).chunkedEncodingEnabled(false))
            .overrideConfiguration(c -> configure(c, address.endpoint()));
    address.endpoint().ifPresent(endpoint -> builder.endpointOverride(accepted(endpoint)));
    try {
      return builder.build();
    } catch (SdkClientException e) {
      throw new LodestoneException(
          "cannot set up a client for bucket " + address.bucket() + ": " + e.getMessage(),
          "check the address, and the AWS variables and profiles of this user",
          e);
    }
  }

  private void configure(
      ClientOverrideConfiguration.Builder configuration, Optional<URI> endpoint) {
    configuration.retryStrategy(StandardRetryStrategy.builder().maxAttempts(ATTEMPTS).build());
    configuration.addExecutionInterceptor(new EagerEntryUpload());
    configuration.addExecutionInterceptor(overloads);
    if (address.dialect() == S3Dialect.GCS) {
      configuration.addExecutionInterceptor(new GoogleFailures());
    }
    endpoint
        .filter(named -> named.getHost() == null)
        .ifPresent(named -> configuration.addExecutionInterceptor(ContainerEndpoint.of(named)));
  }

  private static URI accepted(URI endpoint) {
    return endpoint.getHost() == null ? ContainerEndpoint.of(endpoint).standIn() : endpoint;
  }

  private static AwsCredentialsProvider provider(ObjectStoreCredentials keys) {
    return () ->
        keys.sessionToken()
            .<AwsCredentials>map(
                token -> AwsSessionCredentials.create(keys.accessKey(), keys.secretKey(), token))
            .orElseGet(() -> AwsBasicCredentials.create(keys.accessKey(), keys.secretKey()));
  }

  @Override
  public String location() {
    String at = address.endpoint().map(endpoint -> "?endpoint=" + endpoint).orElse("");
    return "s3://" + address.bucket() + "/" + address.writtenPrefix() + at;
  }

  @Override
  public OptionalInt overloadSince(long nanos) {
    return overloads.statusSince(nanos);
  }

  @Override
  public boolean create(String name, ByteString bytes) {
    try {
      PutObjectRequest request = creation(put(name));
      inItsRegion(s3 -> uploads.send(s3, request, bytes));
      return true;
    } catch (S3Exception e) {
      if (S3Dialect.isAlreadyExists(e.statusCode(), code(e))) {
        return false;
      }
      throw failed("create " + name, e);
    } catch (SdkException e) {
      throw failed("create " + name, e);
    }
  }

  private PutObjectRequest creation(PutObjectRequest.Builder request) {
    S3Dialect dialect = address.dialect();
    return dialect == S3Dialect.OSS || dialect == S3Dialect.COS
        ? request.overrideConfiguration(c -> c.putHeader(dialect.header(), dialect.value())).build()
        : request.ifNoneMatch("*").build();
  }

  @Override
  public void overwrite(String name, ByteString bytes) {
    call("write " + name, s3 -> uploads.send(s3, put(name).build(), bytes));
  }

  @Override
  public InputStream read(String name, long offset, long length) {
    return read(name, Optional.empty(), offset, length);
  }

  /** Reads a version of an object, or else the current one. */
  InputStream read(String name, Optional<String> version, long offset, long length) {
    if (length == 0) {
      return new ByteArrayInputStream(new byte[0]);
    }
    String range = "bytes=" + offset + "-" + (offset + length - 1);
    try {
      ResponseInputStream<GetObjectResponse> answer =
          inItsRegion(
              s3 ->
                  s3.getObject(
                      r ->
                          r.bucket(address.bucket())
                              .key(key(name))
                              .versionId(version.orElse(null))
                              .range(range)
                              .overrideConfiguration(
                                  c -> address.dialect().readHeaders().forEach(c::putHeader))));
      boolean whole =
          answer.response().contentRange() == null
              && answer.response().sdkHttpResponse().statusCode() == 200;
      InputStream body = checkedStream(answer);
      return whole ? new IgnoredRangeBody(body, offset, length) : body;
    } catch (S3Exception e) {
      if (isMissing(e)) {
        throw new MissingObjectException(location(), name);
      }
      if (e.statusCode() == 416) {
        return new ByteArrayInputStream(new byte[0]);
      }
      throw failed("read " + name, e);
    } catch (SdkException e) {
      throw failed("read " + name, e);
    }
  }

  /** Makes reads fail if the response ends early. A chunked response marks its end itself. */
  private static InputStream checkedStream(ResponseInputStream<GetObjectResponse> answer) {
    Optional<Long> length = Optional.ofNullable(answer.response().contentLength());
    if (length.isPresent()) {
      return new CompleteResponseBody(answer, length.get());
    }
    if (answer.response().sdkHttpResponse().firstMatchingHeader("Transfer-Encoding").isPresent()) {
      return answer;
    }
    answer.abort();
    return CompleteResponseBody.withoutLength();
  }

  @Override
  public OptionalLong size(String name) {
    try {
      HeadObjectResponse answer =
          inItsRegion(s3 -> s3.headObject(r -> r.bucket(address.bucket()).key(key(name))));
      if (answer.contentLength() == null) {
        throw new UnreachableStoreException(
            "cannot look for " + name + " in " + location() + ": the response was interrupted",
            "if this repeats, check whether a proxy removes the Content-Length header",
            null);
      }
      return OptionalLong.of(answer.contentLength());
    } catch (S3Exception e) {
      if (e.statusCode() == S3Failures.NOT_FOUND) {
        return OptionalLong.empty();
      }
      throw failed("look for " + name, e);
    } catch (SdkException e) {
      throw failed("look for " + name, e);
    }
  }

  @Override
  public Iterator<StoredObject> list(String prefix, String startAfter) {
    var objects = call("list " + prefix, s3 -> pages(s3, prefix, startAfter));
    Iterator<StoredObject> listed =
        new Iterator<>() {
          @Override
          public boolean hasNext() {
            return call("list " + prefix, s3 -> objects.hasNext());
          }

          @Override
          public StoredObject next() {
            var object = call("list " + prefix, s3 -> objects.next());
            return stored(object.key(), object.size());
          }
        };
    return new OrderedListing(listed, location(), startAfter);
  }

  /** Lists objects; the first page has arrived when this returns. */
  private Iterator<S3Object> pages(S3Client s3, String prefix, String startAfter) {
    Iterator<S3Object> objects =
        s3.listObjectsV2Paginator(
                r -> {
                  r.bucket(address.bucket()).prefix(address.prefix() + prefix).maxKeys(pageKeys);
                  if (!startAfter.isEmpty()) {
                    r.startAfter(address.prefix() + startAfter);
                  }
                })
            .contents()
            .iterator();
    boolean unused = objects.hasNext();
    return objects;
  }

  @Override
  public FolderListing listFolder(String folder) {
    return FolderListing.of(folder, call("list " + folder, s3 -> children(s3, folder)));
  }

  private List<StoredObject> children(S3Client s3, String folder) {
    List<StoredObject> listed = new ArrayList<>();
    for (var page :
        s3.listObjectsV2Paginator(
            r ->
                r.bucket(address.bucket())
                    .prefix(address.prefix() + folder)
                    .delimiter("/")
                    .maxKeys(pageKeys))) {
      page.contents().forEach(object -> listed.add(stored(object.key(), object.size())));
      page.commonPrefixes().forEach(common -> listed.add(stored(common.prefix(), 0)));
    }
    return listed;
  }

  StoredObject stored(String key, long sizeBytes) {
    return new StoredObject(key.substring(address.prefix().length()), sizeBytes);
  }

  @Override
  public void delete(String name) {
    try {
      inItsRegion(s3 -> s3.deleteObject(r -> r.bucket(address.bucket()).key(key(name))));
    } catch (S3Exception e) {
      if (!isMissing(e)) { // Google says so, Amazon does not
        throw failed("delete " + name, e);
      }
    } catch (SdkException e) {
      throw failed("delete " + name, e);
    }
  }

  @Override
  public Optional<TaggedObject> readTagged(String name) throws IOException {
    try {
      ResponseInputStream<GetObjectResponse> answer =
          inItsRegion(s3 -> s3.getObject(r -> r.bucket(address.bucket()).key(key(name))));
      try (InputStream body = checkedStream(answer)) {
        return TaggedObject.read(name, body, answer.response().eTag());
      }
    } catch (SdkException e) {
      throw e instanceof S3Exception refusal && isMissing(refusal)
          ? new MissingObjectException(location(), name)
          : failed("read " + name, e);
    }
  }

  @Override
  public boolean replaceIfUnchanged(String name, TaggedObject object) {
    PutObjectRequest request = put(name).ifMatch(object.tag()).build();
    try {
      inItsRegion(s3 -> uploads.send(s3, request, object.bytes()));
      return true;
    } catch (SdkException e) {
      if (e instanceof S3Exception refusal
          && (refusal.statusCode() == S3Failures.PRECONDITION_FAILED || isMissing(refusal))) {
        return false;
      }
      throw failed("write " + name, e);
    }
  }

  /**
   * Google does not show a bucket's settings to a role for objects. It also lacks {@code If-Match}
   * on uploads, which a renewal of locks needs.
   */
  @Override
  public Optional<BucketProtection> protection() {
    return address.dialect() == S3Dialect.GCS
        ? Optional.empty()
        : Optional.of(S3Protection.of(this, address.bucket()));
  }

  @Override
  public void close() {
    made.forEach(S3Client::close);
  }

  private PutObjectRequest.Builder put(String name) {
    Optional<ServerSideEncryption> encryption = address.encryption();
    return PutObjectRequest.builder()
        .serverSideEncryption(encryption.map(ServerSideEncryption::algorithm).orElse(null))
        .ssekmsKeyId(encryption.flatMap(ServerSideEncryption::kmsKeyId).orElse(null))
        .bucketKeyEnabled(
            encryption.filter(ServerSideEncryption::bucketKey).map(any -> true).orElse(null))
        .bucket(address.bucket())
        .key(key(name));
  }

  private String key(String name) {
    return address.prefix() + ObjectNames.checked(name);
  }

  private S3Client make(String region) {
    S3Client one = clients.apply(region);
    made.add(one);
    return one;
  }

  /** Sends a request, and repeats it in the bucket's region if the server's refusal names one. */
  private <T> T inItsRegion(Function<S3Client, T> request) {
    S3Client used = client;
    try {
      return request.apply(used);
    } catch (S3Exception e) {
      Optional<String> region = otherRegion(e, used);
      if (region.isEmpty()) {
        throw e;
      }
      goTo(region.get(), used);
      return request.apply(client);
    }
  }

  /**
   * The bucket's region, if the refusal names another one than the client's. Amazon names it in a
   * header, also in an answer to HEAD, which has no body. Other servers name it in the message.
   */
  private static Optional<String> otherRegion(S3Exception refusal, S3Client refused) {
    Optional<AwsErrorDetails> details = Optional.ofNullable(refusal.awsErrorDetails());
    return details
        .map(AwsErrorDetails::sdkHttpResponse)
        .flatMap(
            answer -> S3Failures.bucketRegion(refusal.statusCode(), answer::firstMatchingHeader))
        .or(
            () ->
                details
                    .filter(any -> code(refusal).equals(S3Failures.OTHER_REGION))
                    .flatMap(S3ObjectStore::regionIn))
        .filter(region -> !region.equals(refused.serviceClientConfiguration().region().id()));
  }

  private static Optional<String> regionIn(AwsErrorDetails refusal) {
    return Optional.ofNullable(refusal.errorMessage())
        .map(REGION::matcher)
        .filter(Matcher::find)
        .map(found -> found.group(1));
  }

  private synchronized void goTo(String region, S3Client refused) {
    if (client.equals(refused)) {
      client = make(region);
    }
  }

  <T> T call(String action, Function<S3Client, T> request) {
    try {
      return inItsRegion(request);
    } catch (SdkException e) {
      throw failed(action, e);
    }
  }

  private static boolean isMissing(S3Exception e) {
    return e.statusCode() == S3Failures.NOT_FOUND && !code(e).equals("NoSuchBucket");
  }

  private LodestoneException failed(String action, SdkException e) {
    String where = action + " in " + location();
    Optional<String> region =
        e instanceof S3Exception answer ? otherRegion(answer, client) : Optional.empty();
    if (region.isPresent()) {
      return S3Failures.otherRegion(where, region.get(), e);
    }
    if (e instanceof AwsServiceException refusal) {
      if (isFromProxy(refusal)) {
        return ServerFailures.refusedByProxy(where, e);
      }
      if (address.dialect() == S3Dialect.GCS && e instanceof S3Exception ofGoogle) {
        return GoogleFailures.refused(where, ofGoogle, found.usesToken());
      }
      // Services other than S3 are called for credentials only.
      String what = e instanceof S3Exception ? where : "get credentials to " + where;
      return S3Failures.refused(what, refusal.statusCode(), code(refusal), e);
    }
    boolean without = String.valueOf(e.getMessage()).contains("Unable to load credentials");
    return without && !found.wereFound()
        ? S3Failures.noCredentials(where, found.hint(), e)
        : ServerFailures.unreachable(where, "write the endpoint with http://", e);
  }

  /** The client passes a proxy's refusal on as if the server had sent it, also with TLS. */
  private boolean isFromProxy(AwsServiceException refusal) {
    return refusal.statusCode() == S3Failures.FORBIDDEN
        && code(refusal).isEmpty()
        && Optional.ofNullable(refusal.awsErrorDetails())
            .map(AwsErrorDetails::sdkHttpResponse)
            .filter(answer -> S3Failures.isFromStore(answer.headers().keySet()))
            .isEmpty()
        && AwsHttpClients.usesProxy(address.endpoint());
  }

  static String code(AwsServiceException e) {
    return e.awsErrorDetails() == null || e.awsErrorDetails().errorCode() == null
        ? ""
        : e.awsErrorDetails().errorCode();
  }
}
