package io.lodestone.client;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.lodestone.concurrent.Threads;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * Lets gRPC connect to hosts with an underscore in their names, as containers have them ({@code
 * project_etcd_1}). {@link URI} does not accept such names, so gRPC's own resolver refuses them.
 * The channel's target is {@code host:///project_etcd_1:2379}. gRPC finds this class by its service
 * loader.
 */
public final class AnyHostResolverProvider extends NameResolverProvider {
  private static final String SCHEME = "host";

  /** The lowest priority, so that other targets stay with gRPC's resolver. */
  private static final int PRIORITY = 0;

  static String target(String host, int port) {
    return SCHEME + ":///" + host + ":" + port;
  }

  @Override
  protected boolean isAvailable() {
    return true;
  }

  @Override
  protected int priority() {
    return PRIORITY;
  }

  @Override
  public String getDefaultScheme() {
    return SCHEME;
  }

  @Override
  public NameResolver newNameResolver(URI target, NameResolver.Args args) {
    return SCHEME.equals(target.getScheme())
        ? new AnyHostResolver(target.getPath().substring(1), args)
        : null;
  }

  /**
   * Looks up the addresses of a host for gRPC, through {@link HostLookup}. It does so at the start
   * and whenever gRPC asks for a fresh answer. gRPC repeats failed lookups. Confined to the
   * channel's synchronization context, except for the lookup.
   */
  private static final class AnyHostResolver extends NameResolver {
    private final String authority;
    private final Args args;
    private Listener2 listener;
    private boolean resolving;
    private boolean shutdown;

    /**
     * @param authority {@code host:port}
     */
    AnyHostResolver(String authority, Args args) {
      this.authority = authority;
      this.args = args;
    }

    @Override
    public String getServiceAuthority() {
      return authority;
    }

    @Override
    public void start(Listener2 toTell) {
      listener = toTell;
      refresh();
    }

    @Override
    public void refresh() {
      if (resolving || shutdown) {
        return;
      }
      resolving = true;
      Executor executor = args.getOffloadExecutor();
      if (executor == null) {
        executor = command -> Threads.named("resolve " + authority, command).start();
      }
      executor.execute(
          () -> {
            ResolutionResult result = resolve();
            args.getSynchronizationContext().execute(() -> notifyListener(result));
          });
    }

    private ResolutionResult resolve() {
      int colon = authority.lastIndexOf(':');
      int port = Integer.parseInt(authority.substring(colon + 1));
      StatusOr<List<EquivalentAddressGroup>> addresses;
      try {
        addresses =
            StatusOr.fromValue(
                HostLookup.addresses(authority.substring(0, colon)).stream()
                    .map(
                        address -> new EquivalentAddressGroup(new InetSocketAddress(address, port)))
                    .toList());
      } catch (UnknownHostException e) {
        addresses =
            StatusOr.fromStatus(
                Status.UNAVAILABLE
                    .withDescription("Unable to resolve host " + e.getMessage())
                    .withCause(e));
      }
      return ResolutionResult.newBuilder().setAddressesOrError(addresses).build();
    }

    private void notifyListener(ResolutionResult result) {
      resolving = false;
      if (!shutdown) {
        Status unused = listener.onResult2(result);
      }
    }

    @Override
    public void shutdown() {
      shutdown = true;
    }
  }
}
