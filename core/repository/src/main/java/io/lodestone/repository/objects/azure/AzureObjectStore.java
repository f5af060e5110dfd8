package io.lodestone.repository.objects.azure;

import com.azure.core.exception.HttpResponseException;
import com.azure.core.http.HttpHeaderName;
import com.azure.core.http.HttpMethod;
import com.azure.core.http.HttpRequest;
import com.azure.core.http.HttpResponse;
import com.azure.core.util.BinaryData;
import com.azure.core.util.Context;
import com.azure.storage.blob.models.BlobItem;
import com.azure.storage.blob.models.BlobRequestConditions;
import com.azure.storage.blob.models.ListBlobsOptions;
import com.azure.storage.blob.options.BlockBlobSimpleUploadOptions;
import com.azure.storage.blob.specialized.BlockBlobClient;
import com.google.common.base.Throwables;
import com.google.common.collect.AbstractIterator;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.objects.AddressText;
import io.lodestone.repository.objects.CompleteResponseBody;
import io.lodestone.repository.objects.MissingObjectException;
import io.lodestone.repository.objects.ObjectNames;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.OrderedListing;
import io.lodestone.repository.objects.ServerFailures;
import io.lodestone.repository.objects.StoredObject;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Stores objects as block blobs in a container of Azure Blob Storage, each by one request. Server
 * errors and timeouts are retried with growing pauses before they are reported. Thread-safe.
 */
final class AzureObjectStore implements ObjectStore {
  /** The JDK copies each buffer of a body to memory outside the heap, which is scarce. */
  private static final int BUFFER_BYTES = 64 << 10;

  private static final int PARTIAL_CONTENT = 206;
  private static final int RANGE_NOT_SATISFIABLE = 416;
  private static final HttpHeaderName RANGE = HttpHeaderName.fromString("x-ms-range");
  private static final HttpHeaderName VERSION = HttpHeaderName.fromString("x-ms-version");

  private final AzureAddress address;
  private final AzureAccount account;
  private final AzureClients clients;
  private final int pageKeys;

  /**
   * @param pageKeys how many objects to list by one request
   */
  AzureObjectStore(AzureAddress address, AzureAccount account, int pageKeys) {
    this.address = address;
    this.account = account;
    this.clients = new AzureClients(address, account);
    this.pageKeys = pageKeys;
  }

  @Override
  public String location() {
    return "azure://"
        + address.container()
        + "/"
        + AddressText.written(address.prefix())
        + "?account="
        + account.name()
        + (account.isInPublicCloud() ? "" : "&endpoint=" + account.endpoint());
  }

  @Override
  public boolean create(String name, ByteString bytes) {
    BlockBlobClient blob = blob(name);
    BlockBlobSimpleUploadOptions upload =
        upload(bytes).setRequestConditions(new BlobRequestConditions().setIfNoneMatch("*"));
    return call(
            "create " + name,
            () -> blob.uploadWithResponse(upload, null, Context.NONE),
            AzureFailures::isAlreadyExists)
        .isPresent();
  }

  @Override
  public void overwrite(String name, ByteString bytes) {
    BlockBlobClient blob = blob(name);
    call("write " + name, () -> blob.uploadWithResponse(upload(bytes), null, Context.NONE));
  }

  @SuppressWarnings("deprecation") // Azure checks the transfer by MD5
  private static BlockBlobSimpleUploadOptions upload(ByteString bytes) {
    List<ByteBuffer> buffers = new ArrayList<>();
    Hasher md5 = Hashing.md5().newHasher();
    for (int from = 0; from < bytes.size(); from += BUFFER_BYTES) {
      ByteBuffer buffer =
          bytes.substring(from, Math.min(bytes.size(), from + BUFFER_BYTES)).asReadOnlyByteBuffer();
      md5.putBytes(buffer.duplicate());
      buffers.add(buffer);
    }
    return new BlockBlobSimpleUploadOptions(BinaryData.fromListByteBuffer(buffers))
        .setContentMd5(md5.hash().asBytes());
  }

  /**
   * Sends the request through the SDK's pipeline, which signs and repeats it. The SDK's own stream
   * would buffer the blob block by block, with a request for each.
   */
  @Override
  public InputStream read(String name, long offset, long length) {
    BlockBlobClient blob = blob(name);
    if (length == 0) {
      return InputStream.nullInputStream();
    }
    HttpRequest request =
        new HttpRequest(HttpMethod.GET, blob.getBlobUrl())
            .setHeader(HttpHeaderName.CONTENT_LENGTH, "0") // the signature needs one
            .setHeader(VERSION, AzureClients.VERSION.getVersion())
            .setHeader(RANGE, "bytes=" + offset + "-" + (offset + length - 1));
    HttpResponse response =
        call("read " + name, () -> blob.getHttpPipeline().sendSync(request, Context.NONE));
    if (response.getStatusCode() == PARTIAL_CONTENT
        || (response.getStatusCode() == 200 && offset == 0)) {
      return body(name, response);
    }
    try (response) {
      if (response.getStatusCode() == RANGE_NOT_SATISFIABLE) {
        return InputStream.nullInputStream();
      }
      throw AzureFailures.isMissing(response)
          ? new MissingObjectException(location(), name)
          : AzureFailures.refused("read " + name + " in " + location(), response);
    }
  }

  /** The JDK's client fails if a body ends before its announced length. */
  private InputStream body(String name, HttpResponse response) {
    if (response.getHeaderValue(HttpHeaderName.CONTENT_LENGTH) == null
        && response.getHeaderValue(HttpHeaderName.TRANSFER_ENCODING) == null) {
      response.close();
      return CompleteResponseBody.withoutLength();
    }
    return call("read " + name, response::getBodyAsInputStreamSync);
  }

  @Override
  public OptionalLong size(String name) {
    return call("look for " + name, blob(name)::getProperties, AzureFailures::isMissing)
        .map(properties -> OptionalLong.of(properties.getBlobSize()))
        .orElse(OptionalLong.empty());
  }

  @Override
  public Iterator<StoredObject> list(String prefix, String startAfter) {
    ListBlobsOptions options =
        new ListBlobsOptions().setPrefix(address.prefix() + prefix).setMaxResultsPerPage(pageKeys);
    if (!startAfter.isEmpty() && startAfter.startsWith(prefix)) {
      options.setStartFrom(address.prefix() + startAfter);
    }
    String action = "list " + prefix;
    Iterator<BlobItem> blobs =
        call(action, () -> clients.current().listBlobs(options, null).iterator());
    Iterator<StoredObject> listed =
        new AbstractIterator<>() {
          @Override
          protected StoredObject computeNext() {
            while (call(action, blobs::hasNext)) {
              BlobItem blob = blobs.next();
              String name = blob.getName().substring(address.prefix().length());
              if (name.compareTo(startAfter) > 0) { // Azure's start is inclusive
                return new StoredObject(name, blob.getProperties().getContentLength());
              }
            }
            return endOfData();
          }
        };
    return new OrderedListing(listed, location(), startAfter);
  }

  @Override
  public void delete(String name) {
    BlockBlobClient blob = blob(name);
    call(
        "delete " + name,
        () -> blob.deleteWithResponse(null, null, null, Context.NONE),
        AzureFailures::isMissing);
  }

  @Override
  public void close() {
    // The HTTP client of Java 17 cannot be closed. It ends once nothing refers to it.
  }

  private BlockBlobClient blob(String name) {
    String key = address.prefix() + ObjectNames.checked(name);
    return clients.current().getBlobClient(key).getBlockBlobClient();
  }

  @CanIgnoreReturnValue
  private <T> T call(String action, Supplier<T> request) {
    return call(action, request, any -> false).orElseThrow();
  }

  /** Sends a request. Empty if the server has answered with the {@code expected} error. */
  @CanIgnoreReturnValue
  private <T> Optional<T> call(
      String action, Supplier<T> request, Predicate<HttpResponse> expected) {
    try {
      return Optional.of(request.get());
    } catch (HttpResponseException e) {
      if (expected.test(e.getResponse())) {
        return Optional.empty();
      }
      if (AzureFailures.isForeignRefusal(e.getResponse()) && clients.usesProxy()) {
        throw ServerFailures.refusedByProxy(action + " in " + location(), null);
      }
      throw AzureFailures.refused(action + " in " + location(), e.getResponse());
    } catch (LodestoneException e) {
      throw e;
    } catch (RuntimeException e) {
      if (Throwables.getCausalChain(e).stream().anyMatch(InterruptedException.class::isInstance)) {
        Thread.currentThread().interrupt(); // the SDK has cleared the flag
      }
      // The SDK has no common class for failed connections, timeouts and truncated responses.
      throw ServerFailures.unreachable(
          action + " in " + location(), "write the endpoint with http://", e);
    }
  }
}
