package io.lodestone.client;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.Member;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The client URLs that members advertise, as endpoints. */
@NullMarked
public final class AdvertisedUrls {
  private AdvertisedUrls() {}

  /** Leaves out Unix sockets, which are another machine's, and URLs that lead nowhere. */
  public static List<Endpoint> parse(List<String> urls) {
    List<Endpoint> endpoints = new ArrayList<>();
    for (String url : urls) {
      try {
        if (url.startsWith("http")) {
          endpoints.add(Endpoint.parse(url));
        }
      } catch (LodestoneException e) {
        // etcd accepts URLs that no client can use, such as http://:2379.
      }
    }
    return endpoints;
  }

  /**
   * Keeps to the scheme of {@code options}, so that a password meant for TLS is never sent without
   * it.
   */
  public static List<Endpoint> usableWith(ClientOptions options, List<String> urls) {
    return parse(urls).stream().filter(url -> url.tls() == options.usesTls()).toList();
  }

  /**
   * Whether several members advertise this endpoint, as those of a chart do with their Service. A
   * loopback address does not count: it means each member's own machine.
   */
  public static boolean isShared(Endpoint endpoint, List<Member> members) {
    return !endpoint.isLocal() && isAmbiguous(endpoint, members);
  }

  static boolean isAmbiguous(Endpoint endpoint, List<Member> members) {
    return members.stream().filter(one -> parse(one.getClientURLsList()).contains(endpoint)).count()
        > 1;
  }

  /** The URLs that no other member advertises. */
  static List<Endpoint> ownOf(Member member, List<Member> members) {
    return parse(member.getClientURLsList()).stream()
        .filter(url -> !isAmbiguous(url, members))
        .toList();
  }
}
