package io.lodestone.relocation.host;

import io.lodestone.api.LodestoneException;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.Operation;
import io.lodestone.restore.machine.find.InstallationFinder;
import io.lodestone.restore.machine.find.Platforms;
import io.lodestone.restore.root.Draft;
import io.lodestone.restore.root.FileOwners;
import io.lodestone.restore.root.RootFiles;
import io.lodestone.revisions.files.DurableFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Takes the data directory of a new member, and starts that member. Nothing that was on the machine
 * is deleted. Confined to one thread.
 */
final class MemberReceiver {
  /** Is in a delivered {@code member} directory, and has the line that identifies it. */
  private static final String RECEIPT = "lodestone-delivery";

  private final Machine machine;
  private Optional<Installation> offered = Optional.empty();
  private Optional<Draft> draft = Optional.empty();

  MemberReceiver(Machine machine) {
    this.machine = machine;
  }

  boolean offer(String identity) throws IOException, InterruptedException {
    Installation installation = new InstallationFinder(machine).find(Optional.empty());
    requireSuitable(machine, installation, identity.split(" ", -1)[0]);
    offered = Optional.of(installation);
    RootFiles.requireNoForeignLink(data());
    if (Files.notExists(data())) {
      FileOwners.createDataDirectory(DurableFiles.parent(data()), installation.user());
      discardDraft();
      draft = Optional.of(Draft.replacing(data()));
      return true;
    }
    Path receipt = data().resolve(RECEIPT);
    if (Files.notExists(receipt) || !Files.readString(receipt).equals(identity)) {
      throw new LodestoneException(
          installation.dataDirectory()
              + " on "
              + machine.hostName()
              + " has the data of another member",
          "stop etcd there, and move the data away");
    }
    return false;
  }

  void append(String path, byte[] bytes) throws IOException {
    Path inside = Path.of(path).normalize();
    Path file = partial().resolve(inside);
    if (inside.isAbsolute() || inside.startsWith("..")) {
      throw new IOException("a file is outside the data directory: " + path);
    }
    RootFiles.createDirectories(DurableFiles.parent(file));
    RootFiles.append(file, bytes);
  }

  void publish(String identity) throws IOException {
    append(RECEIPT, identity.getBytes(StandardCharsets.UTF_8));
    Optional<String> user = offered.orElseThrow().user();
    try (Stream<Path> files = Files.walk(partial())) {
      for (Path file : files.toList()) {
        try (FileChannel channel = RootFiles.open(file, StandardOpenOption.READ)) {
          channel.force(true);
        }
      }
    }
    if (user.isPresent()) {
      FileOwners.giveTree(partial(), FileOwners.lookUp(data(), user.get(), Optional.empty()));
    }
    draft.orElseThrow().publish();
    discardDraft();
  }

  void discardDraft() throws IOException {
    if (draft.isPresent()) {
      draft.get().close();
      draft = Optional.empty();
    }
  }

  void start() throws IOException, InterruptedException {
    offered.orElseThrow().member().start(machine);
  }

  private Path data() {
    return machine.resolve(offered.orElseThrow().dataDirectory()).resolve("member");
  }

  private Path partial() {
    return draft.orElseThrow().path();
  }

  private static void requireSuitable(Machine machine, Installation installation, String peerUrl) {
    if (!Platforms.of(installation).supports(Operation.INSTALL)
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
}
