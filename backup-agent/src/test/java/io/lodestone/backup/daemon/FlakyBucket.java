package io.lodestone.backup.daemon;

import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.keys.Keyset;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.point.ResumePosition;
import io.lodestone.repository.storage.Repository;
import io.lodestone.sandbox.S3Server;
import io.lodestone.testkit.FlakyTcpProxy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** An S3 server with encrypted repositories, which agents reach directly or through a proxy. */
@NullMarked
record FlakyBucket(S3Server server, FlakyTcpProxy line, Keyset keyset, Path folder)
    implements AutoCloseable {
  static FlakyBucket start(Path folder) throws IOException, InterruptedException {
    S3Server server = S3Server.start(Files.createDirectories(folder.resolve("s3")));
    Keyset keyset = Keyset.generate();
    Files.writeString(folder.resolve("access"), server.accessKey());
    Files.writeString(folder.resolve("secret"), server.secretKey());
    Files.writeString(folder.resolve("keyset"), keyset.toJson());
    return new FlakyBucket(
        server, FlakyTcpProxy.to(server.endpoint().replace("http://", "")), keyset, folder);
  }

  String directSettings(String name) {
    return settings(address(name, server.endpoint()));
  }

  String flakySettings(String name) {
    return settings(address(name, "http://" + line.endpoint()));
  }

  private String settings(String address) {
    return "{address: '%s', access-key-file: %s/access, secret-key-file: %<s/secret, keyset: %<s/keyset}"
        .formatted(address, folder);
  }

  private String address(String name, String endpoint) {
    return "s3://" + server.bucket() + "/" + name + "?region=us-east-1&endpoint=" + endpoint;
  }

  Repository open(String name) throws IOException {
    return Repository.openOrCreate(
        ObjectStores.open(
            address(name, server.endpoint()),
            new ObjectStoreCredentials(server.accessKey(), server.secretKey())),
        keyset);
  }

  /** The last revision of each lineage. */
  static List<Long> ends(Repository repository) throws IOException {
    List<Long> ends = new ArrayList<>();
    for (Lineage lineage : repository.lineages()) {
      ResumePosition.last(repository.log(lineage))
          .flatMap(ResumePosition::end)
          .ifPresent(end -> ends.add(end.revision()));
    }
    return ends;
  }

  @Override
  public void close() throws IOException {
    try (server) {
      line.close();
    }
  }
}
