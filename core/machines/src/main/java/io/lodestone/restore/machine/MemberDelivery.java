package io.lodestone.restore.machine;

import io.lodestone.api.LodestoneException;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.restore.remedy.RecoveryRemedy;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.PrivateFiles;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/**
 * Brings the data directory of a new member to its machine, and starts the member there. The two
 * halves talk over the standard input and output of a command such as ssh: the sender writes a line
 * that identifies the data, the receiver answers whether it needs them, and they follow as a zip.
 * Nothing that was on the machine is deleted. Stateless.
 */
public final class MemberDelivery {
  /** Begins the receiver's line, since a login shell may print others. */
  private static final String MARK = "lodestone-delivery/1 ";

  private static final String SEND = MARK + "send";
  private static final String MEMBER = "member";

  /** Is in a delivered {@code member} directory, and has the line that identifies it. */
  private static final String RECEIPT = "lodestone-delivery";

  private MemberDelivery() {}

  /** Runs {@code command}, which calls {@link #receive} on {@code host}. Its errors go to ours. */
  public static void send(String host, List<String> command, MemberSpec member, Path dataDirectory)
      throws IOException, InterruptedException {
    Path data = dataDirectory.resolve(MEMBER);
    String identity =
        member.peerUrls().get(0) + " " + Files.getLastModifiedTime(data.resolve("snap/db")) + "\n";
    Process process =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    try {
      try (OutputStream out = process.getOutputStream()) {
        out.write(identity.getBytes(StandardCharsets.UTF_8));
        out.flush();
        Optional<String> answer =
            process
                .inputReader(StandardCharsets.UTF_8)
                .lines()
                .filter(line -> line.startsWith(MARK))
                .findFirst();
        if (answer.equals(Optional.of(SEND))) {
          pack(data, out);
        }
      } catch (IOException e) {
        throw failed(host, member, e);
      }
      if (process.waitFor() != 0) {
        throw failed(host, member, new IOException("exit code " + process.exitValue()));
      }
    } finally {
      process.destroy();
    }
  }

  private static LodestoneException failed(String host, MemberSpec member, IOException cause) {
    return new LodestoneException(
            "member "
                + member.name()
                + " could not be started on "
                + host
                + "; see the messages above",
            "check that it is reachable over ssh, and runs this release of Lodestone as"
                + " root; then run the same command to resume",
            cause)
        .remediedBy(RecoveryRemedy.NAME_REMOTE_COMMAND);
  }

  private static void pack(Path data, OutputStream out) throws IOException {
    try (ZipOutputStream zip = new ZipOutputStream(new BufferedOutputStream(out));
        Stream<Path> files = Files.walk(data)) {
      zip.setLevel(Deflater.NO_COMPRESSION);
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        zip.putNextEntry(new ZipEntry(data.relativize(file).toString()));
        Files.copy(file, zip);
      }
      zip.putNextEntry(new ZipEntry(RECEIPT));
    }
  }

  /**
   * Takes the data that {@link #send} offers, unless the machine has them, and starts its member.
   *
   * @param unit the member's unit of systemd, if the machine has several
   */
  public static void receive(
      Machine machine, Optional<String> unit, InputStream in, PrintWriter out)
      throws IOException, InterruptedException {
    String identity = line(in);
    Installation installation = new InstallationFinder(machine).find(unit);
    requireSuitable(machine, installation, identity.split(" ", -1)[0]);
    Path directory = machine.resolve(installation.dataDirectory());
    Path data = directory.resolve(MEMBER);
    if (Files.notExists(data)) {
      out.println(SEND);
      out.flush();
      FileOwners.createDataDirectory(directory, installation.user());
      Path partial = directory.resolve(MEMBER + ".partial");
      DurableFiles.deleteTree(partial);
      unpack(in, partial, identity);
      if (installation.user().isPresent()) {
        giveTo(installation.user().get(), partial);
      }
      Files.move(partial, data, StandardCopyOption.ATOMIC_MOVE);
      DurableFiles.syncDirectory(directory);
    } else if (Files.notExists(data.resolve(RECEIPT))
        || !Files.readString(data.resolve(RECEIPT)).equals(identity)) {
      throw new LodestoneException(
          installation.dataDirectory()
              + " on "
              + machine.hostName()
              + " has the data of another member",
          "stop etcd there, and move the data away");
    }
    installation.member().start(machine);
    out.println(MARK + "started");
    out.flush();
  }

  private static void giveTo(String user, Path tree) throws IOException {
    try (Stream<Path> files = Files.walk(tree)) {
      for (Path file : files.toList()) {
        FileOwners.setOwner(file, user, Optional.empty());
      }
    }
  }

  private static void requireSuitable(Machine machine, Installation installation, String peerUrl) {
    if (installation.kind() != Installation.Kind.SYSTEMD
        || installation.walDirectory().isPresent()) {
      throw new LodestoneException(
          "the member on "
              + machine.hostName()
              + " is not a systemd unit that runs etcd with its WAL in its data directory",
          "copy and start the members with a start command");
    }
    if (!installation.peerUrls().isEmpty() && !installation.peerUrls().contains(peerUrl)) {
      throw new LodestoneException(
          "the member on "
              + machine.hostName()
              + " has the peer URLs "
              + installation.peerUrls()
              + ", not "
              + peerUrl,
          "list the hosts in the same order as the new members");
    }
  }

  /** Reads byte by byte, so that nothing of the zip is read ahead. */
  private static String line(InputStream in) throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw new EOFException("the sender has exited");
      }
      line.write(next);
    }
    return line.toString(StandardCharsets.UTF_8);
  }

  /** The receipt is the last entry, so a stream that is cut short fails. */
  private static void unpack(InputStream in, Path target, String identity) throws IOException {
    ZipInputStream zip = new ZipInputStream(new BufferedInputStream(in));
    for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
      Path file = target.resolve(entry.getName()).normalize();
      if (!file.startsWith(target)) {
        throw new IOException("an entry is outside the data directory: " + entry.getName());
      }
      boolean last = entry.getName().equals(RECEIPT);
      Path parent = PrivateFiles.createDirectories(DurableFiles.parent(file));
      try (FileChannel channel =
          PrivateFiles.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
        InputStream content =
            last ? new ByteArrayInputStream(identity.getBytes(StandardCharsets.UTF_8)) : zip;
        content.transferTo(Channels.newOutputStream(channel));
        channel.force(true);
      }
      DurableFiles.syncDirectory(parent);
      if (last) {
        in.transferTo(OutputStream.nullOutputStream());
        return;
      }
    }
    throw new EOFException("the member's data is truncated");
  }
}
