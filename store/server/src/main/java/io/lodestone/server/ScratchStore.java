package io.lodestone.server;

import io.lodestone.mvcc.Durability;
import io.lodestone.mvcc.Engine;
import io.lodestone.mvcc.EngineOptions;
import io.lodestone.mvcc.direct.SingleMemberWriter;
import io.lodestone.ports.CloseStack;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.PrivateFiles;
import io.lodestone.server.cluster.FixedMembership;
import io.lodestone.server.config.StoreConfig;
import io.lodestone.server.lease.LeaseTimes;
import io.lodestone.server.metrics.MemberMetrics;
import io.lodestone.server.proposal.DirectProposals;
import io.lodestone.server.proposal.SwitchableProposals;
import io.lodestone.server.warmup.WarmUp;
import java.io.IOException;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;

/**
 * The store that a {@link WarmUp} writes to. It shares nothing with the real store but code. It
 * syncs nothing, and listens only on a Unix socket in its own private directory. Confined to one
 * thread.
 */
final class ScratchStore implements WarmUp.Target {
  /** As long on the wire as a real id. */
  private static final long ID = Long.MAX_VALUE;

  /** It takes 100 MiB at most, and must never take the last space from the real store. */
  private static final long LEAST_FREE_BYTES = 1 << 30;

  private final CloseStack closeables = new CloseStack();
  private final Path directory;
  private final Path socket;

  private ScratchStore(Path directory) {
    this.directory = directory;
    this.socket = directory.resolve("socket");
  }

  /** Starts an empty store in {@code directory}, which must not exist. */
  static ScratchStore start(Path directory) throws IOException {
    if (Files.getFileStore(DurableFiles.parent(directory)).getUsableSpace() < LEAST_FREE_BYTES) {
      throw new IOException("the disk has less than 1 GiB free");
    }
    ScratchStore store = new ScratchStore(directory);
    try {
      store.serve();
      return store;
    } catch (IOException | RuntimeException e) {
      store.close();
      throw e;
    }
  }

  private void serve() throws IOException {
    PrivateFiles.createDirectories(directory);
    Engine engine =
        closeables.add(Engine.open(new DataDirectory(directory).engine(), EngineOptions.DEFAULT));
    SingleMemberWriter writer = new SingleMemberWriter(engine, Durability.BY_LOG);
    RunningServices serving =
        closeables.add(
            new RunningServices(
                config(),
                engine,
                new RunningServices.Identity(ID, ID),
                new FixedMembership(List.of(), Clock.systemUTC(), unchanged -> {}),
                LeaseTimes.of(engine.leases()),
                new SwitchableProposals(new DirectProposals(writer, engine, ID)),
                new MemberMetrics()));
    closeables.add(writer).start();
    closeables.add(serving::closePorts);
    serving.openPorts();
  }

  private StoreConfig config() {
    String url = "unix://" + socket.toAbsolutePath().toUri().getRawPath();
    return StoreConfig.read(
        List.of(
            "--data-dir=" + directory,
            "--listen-client-urls=" + url,
            "--advertise-client-urls=" + url),
        Map.of());
  }

  @Override
  public SocketAddress address() {
    return UnixDomainSocketAddress.of(socket);
  }

  @Override
  public void close() throws IOException {
    closeables.close();
    DurableFiles.deleteTree(directory);
  }
}
