package io.lodestone.backup.setup;

import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.client.AdvertisedUrls;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.client.MemberListing;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Finds the endpoints at which this machine reaches the voters that a cluster has now. */
public final class PresentEndpoints {

  private final ClientOptions source;

  public PresentEndpoints(ClientOptions source) {
    this.source = source;
  }

  /**
   * Returns the configured endpoints that answer, and the advertised URLs of the other voters, but
   * no URL that members share. Returns the configured ones if they disagree about the members, or
   * if advertised URLs are of no use from here.
   */
  public List<Endpoint> find() {
    Map<Endpoint, MemberListing> answers = new LinkedHashMap<>();
    source
        .endpoints()
        .forEach(
            one -> MemberListing.at(one, source).ifPresent(answer -> answers.put(one, answer)));
    if (answers.values().stream().map(PresentEndpoints::voterIds).distinct().count() != 1) {
      return source.endpoints();
    }
    MemberListing list = answers.values().iterator().next();
    Predicate<Endpoint> shared = url -> AdvertisedUrls.isShared(url, list.members());
    answers.keySet().removeIf(shared);
    Set<Endpoint> present = new LinkedHashSet<>(answers.keySet());
    boolean usable = false;
    boolean complete = !voterIds(list).isEmpty();
    for (Member voter : list.voters()) {
      List<Endpoint> urls = advertised(voter).stream().filter(shared.negate()).toList();
      if (answers.values().stream().anyMatch(answer -> answer.memberId() == voter.getID())) {
        usable |= urls.stream().anyMatch(answers::containsKey);
        continue;
      }
      Optional<Endpoint> answering =
          urls.stream()
              .filter(
                  url ->
                      MemberListing.at(url, source)
                          .filter(answer -> answer.memberId() == voter.getID())
                          .isPresent())
              .findFirst();
      usable |= answering.isPresent();
      complete &= answering.isPresent();
      answering
          .or(() -> urls.stream().filter(url -> !url.isLocal()).findFirst())
          .ifPresent(present::add);
    }
    // The machine's own member may only be down for now.
    source.endpoints().stream().filter(url -> isOwn(url, list)).forEach(present::add);
    return usable || complete ? List.copyOf(present) : source.endpoints();
  }

  /** A loopback address stands for each machine's own member, unless members advertise such. */
  private boolean isOwn(Endpoint endpoint, MemberListing list) {
    return endpoint.isLocal()
        && list.voters().stream()
            .flatMap(voter -> advertised(voter).stream())
            .noneMatch(Endpoint::isLocal);
  }

  private List<Endpoint> advertised(Member member) {
    return AdvertisedUrls.usableWith(source, member.getClientURLsList());
  }

  private static Set<Long> voterIds(MemberListing list) {
    return list.voters().stream().map(Member::getID).collect(Collectors.toSet());
  }
}
