package io.lodestone.ports.http;

import io.grpc.Status;
import io.lodestone.api.etcdserverpb.AlarmMember;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Creates the HTTP pages for a member or a replica that is starting or catching up. The pages
 * report that the process is alive but not ready. {@code /livez} succeeds, so that nobody restarts
 * a member that only needs time.
 */
public final class StartupPages {
  private static final String NOT_READY = "this server is starting or catching up";

  private StartupPages() {}

  public static HttpPages pages() {
    Map<String, HttpPage> pages = new HashMap<>(new HealthPages(new Starting()).pages());
    for (String served : List.of("/v3/", "/v3beta/", "/version", "/metrics", "/debug/")) {
      pages.put(
          served,
          request ->
              CompletableFuture.completedFuture(
                  HttpReply.plain(HttpResponseStatus.SERVICE_UNAVAILABLE, NOT_READY + "\n")));
    }
    return new HttpPages(pages);
  }

  /**
   * The health of a server from which nothing can be read yet. That it responds at all shows that
   * it is alive.
   */
  private static final class Starting implements StoreHealth {
    @Override
    public List<AlarmMember> alarms() {
      return List.of();
    }

    @Override
    public boolean diskFull() {
      return false;
    }

    @Override
    public Optional<String> fault() {
      return Optional.of(NOT_READY);
    }

    @Override
    public boolean hasLeader() {
      return false;
    }

    @Override
    public boolean learns() {
      return false;
    }

    @Override
    public CompletableFuture<?> read(boolean serializable) {
      return serializable
          ? CompletableFuture.completedFuture(null)
          : CompletableFuture.failedFuture(
              Status.UNAVAILABLE.withDescription(NOT_READY).asRuntimeException());
    }

    @Override
    public void checked(boolean healthy) {}
  }
}
