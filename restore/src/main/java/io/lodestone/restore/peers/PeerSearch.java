package io.lodestone.restore.peers;

import io.lodestone.repository.notes.MemberList;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Decides at which URLs a member is asked, and which answers are its own. Immutable. */
@NullMarked
public record PeerSearch(Ports ports) {
  private static final Pattern LOCAL =
      Pattern.compile("(?i).*//(localhost|127\\.|\\[::1?]|0\\.0\\.0\\.0).*|unix.*");

  /** Asks whoever listens at a URL. The result is empty if nobody responds. */
  public interface Ports {
    Optional<PeerStatus> askPeerPort(String url);

    Optional<PeerStatus> askClientPort(String url);

    /** Where a member may serve clients, besides the URLs that it advertises. */
    default Stream<String> usualClientUrls(MemberList.Entry member) {
      return Stream.empty();
    }
  }

  /** The answer of one member, and those that other members gave at its URLs. */
  record Answers(Optional<PeerStatus> own, List<PeerStatus> others) {}

  /** Does what {@link Peers#probe} promises, for one member after the other. */
  public List<PeerStatus> probe(List<MemberList.Entry> members) {
    return merge(members.stream().map(this::ask).toList());
  }

  /**
   * Prefers an answer at the member's own URL to one at a shared URL, and that to its peer port.
   */
  Answers ask(MemberList.Entry member) {
    Optional<PeerStatus> own =
        member.peerUrls().stream().flatMap(url -> ports.askPeerPort(url).stream()).findFirst();
    List<PeerStatus> others = new ArrayList<>();
    for (String url : clientUrls(member, own)) {
      Optional<PeerStatus> answer = ports.askClientPort(url);
      if (answer.isEmpty()) {
        continue;
      }
      if (answer.get().isFromOtherThan(member)) {
        others.add(answer.get());
      } else if (answer.get().isAtSharedUrl()) {
        own = answer;
      } else {
        return new Answers(answer, List.of());
      }
    }
    return new Answers(own, others);
  }

  /** Keeps the answers of other members, each once, since they show that the cluster still runs. */
  static List<PeerStatus> merge(List<Answers> answers) {
    List<PeerStatus> found = new ArrayList<>();
    answers.forEach(one -> one.own().ifPresent(found::add));
    for (PeerStatus other : answers.stream().flatMap(one -> one.others().stream()).toList()) {
      if (found.stream()
          .noneMatch(
              known ->
                  known.memberId().equals(other.memberId())
                      && known.clusterId().equals(other.clusterId()))) {
        found.add(other);
      }
    }
    return found;
  }

  private List<String> clientUrls(MemberList.Entry member, Optional<PeerStatus> peer) {
    Stream<String> advertised =
        Stream.concat(peer.stream().flatMap(status -> status.members().stream()), Stream.of(member))
            .filter(listed -> !Collections.disjoint(listed.peerUrls(), member.peerUrls()))
            .flatMap(listed -> listed.clientUrls().stream());
    // A loopback URL reaches this machine, and so says nothing about a member elsewhere.
    boolean local = member.peerUrls().stream().allMatch(PeerSearch::isLocal);
    return Stream.concat(
            advertised.filter(url -> local || !isLocal(url)), ports.usualClientUrls(member))
        .distinct()
        .toList();
  }

  static boolean isLocal(String url) {
    return LOCAL.matcher(url).matches();
  }
}
