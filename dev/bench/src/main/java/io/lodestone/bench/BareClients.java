package io.lodestone.bench;

import com.google.common.base.Splitter;
import com.google.common.util.concurrent.Futures;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.lodestone.api.etcdserverpb.HashRequest;
import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.api.etcdserverpb.SnapshotRequest;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * The floor of {@link ResticBench}: a part of a backup or a restore, done with grpc-java and the
 * AWS SDK alone. It reads no settings, checks nothing, and neither compresses nor encrypts.
 * Arguments: the {@link Task}, etcd's endpoints, the bucket's endpoint, its name, and a folder.
 */
@NullMarked
public final class BareClients {
  enum Task {
    /** Asks each member for its hash, and stores one byte. */
    HASH,
    /** The same, and receives a snapshot, which it drops. */
    SNAPSHOT,
    /** Downloads the parts of the backup into one file. */
    DOWNLOAD
  }

  private BareClients() {}

  public static void main(String[] arguments) throws Exception {
    Task task = Task.valueOf(arguments[0]);
    String bucket = arguments[3];
    try (S3Client s3 =
        S3Client.builder()
            .endpointOverride(URI.create(arguments[2]))
            .region(Region.US_EAST_1)
            .forcePathStyle(true)
            .build()) {
      if (task == Task.DOWNLOAD) {
        download(s3, bucket, Path.of(arguments[4], "parts"));
      } else {
        askMembers(Splitter.on(',').splitToList(arguments[1]), task);
        s3.putObject(put -> put.bucket(bucket).key("floor"), RequestBody.fromString("x"));
      }
    }
    System.exit(0); // An orderly end of the channels would take longer.
  }

  private static void askMembers(List<String> endpoints, Task task)
      throws ExecutionException, InterruptedException {
    List<ManagedChannel> members =
        endpoints.stream()
            .map(
                at ->
                    Grpc.newChannelBuilder(
                            at.replace("http://", ""), InsecureChannelCredentials.create())
                        .build())
            .toList();
    var hashes =
        Futures.allAsList(
            members.stream()
                .map(
                    one ->
                        MaintenanceGrpc.newFutureStub(one).hash(HashRequest.getDefaultInstance()))
                .toList());
    if (task == Task.SNAPSHOT) {
      MaintenanceGrpc.newBlockingStub(members.get(0))
          .snapshot(SnapshotRequest.getDefaultInstance())
          .forEachRemaining(dropped -> {});
    }
    hashes.get();
  }

  private static void download(S3Client s3, String bucket, Path file) throws IOException {
    try (FileChannel out =
        FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      for (S3Object object :
          s3.listObjectsV2Paginator(list -> list.bucket(bucket).prefix("lodestone/")).contents()) {
        if (object.key().matches(".*/parts/.*/[0-9]+")) {
          try (InputStream in = s3.getObject(get -> get.bucket(bucket).key(object.key()))) {
            in.transferTo(Channels.newOutputStream(out));
          }
        }
      }
      out.force(true);
    }
    Files.delete(file);
  }
}
