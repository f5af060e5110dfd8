package io.lodestone.relocation;

import io.lodestone.api.LodestoneException;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.relocation.host.Host;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Brings the data directory of a new member to its machine, and starts the member. Stateless. */
public final class MemberDelivery {
  private static final int CHUNK_BYTES = 1 << 20;

  private MemberDelivery() {}

  /** May be repeated; a machine that has these data does not get them again. */
  public static void send(Hosts hosts, String host, MemberSpec member, Path dataDirectory)
      throws IOException, InterruptedException {
    Path data = dataDirectory.resolve("member");
    String identity =
        member.peerUrls().get(0) + " " + Files.getLastModifiedTime(data.resolve("snap/db"));
    try {
      if (hosts.ask(host, receiver -> receiver.offerData(identity))) {
        sendFiles(data, hosts, host);
        hosts.run(host, receiver -> receiver.publishData(identity));
      }
      hosts.run(host, Host::startOnData);
    } catch (LodestoneException e) {
      throw new LodestoneException(
          "member "
              + member.name()
              + " could not be started on "
              + host
              + " ("
              + e.getMessage()
              + ")",
          e.hint() + "; then run the same command to resume",
          e);
    }
  }

  /** Each chunk is a call of its own, since a timeout applies to each. */
  private static void sendFiles(Path data, Hosts hosts, String host)
      throws IOException, InterruptedException {
    try (Stream<Path> files = Files.walk(data)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        try (InputStream in = Files.newInputStream(file)) {
          int length;
          do {
            byte[] chunk = in.readNBytes(CHUNK_BYTES);
            hosts.run(
                host, receiver -> receiver.appendData(data.relativize(file).toString(), chunk));
            length = chunk.length;
          } while (length == CHUNK_BYTES);
        }
      }
    }
  }
}
