package io.lodestone.backup.daemon;

import com.google.common.collect.Lists;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.ClusterId;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.backup.config.ClusterSettings;
import io.lodestone.client.AdvertisedUrls;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.MemberListing;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.notes.ConfiguredCluster;
import io.lodestone.repository.notes.MemberList;
import io.lodestone.repository.notes.OwnerRecords;
import io.lodestone.repository.resolve.LineageResolver;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides at which endpoints an agent reaches its cluster. These are the configured ones, with two
 * exceptions. An endpoint that the majority does not know as a member is left out. And if endpoints
 * are lost after members were removed, the URLs that the present voters advertise take their place.
 * After a restart, the member lists in the repository lead to them. Thread-safe.
 */
@NullMarked
final class EndpointResolver {
  private static final Logger LOG = LoggerFactory.getLogger(EndpointResolver.class);
  private static final Duration RECHECK = Duration.ofMinutes(1);
  private static final Duration RECHECK_WHILE_DOWN = Duration.ofSeconds(10);
  private static final int RECORDED_LISTS = 16;

  private record Known(ClusterId clusterId, List<MemberList.Entry> members) {}

  private final ClusterSettings plan;
  private final List<Endpoint> configured;
  private final Clock clock;

  /** The lists that this process has seen, the newest first. */
  private final Deque<Known> seen = new ConcurrentLinkedDeque<>();

  private volatile List<Endpoint> endpoints;
  private volatile List<Endpoint> outvoted = List.of();
  private volatile long resolvedNanos = System.nanoTime();

  EndpointResolver(ClusterSettings plan, Clock clock) {
    this.plan = plan;
    this.configured = plan.source().endpoints();
    this.endpoints = configured;
    this.clock = clock;
  }

  /** The result of the last {@link #resolve}. */
  ClientOptions source() {
    return plan.source().withEndpoints(endpoints);
  }

  /** The same with the endpoints of another cluster, which an inspection should report. */
  ClientOptions inspected() {
    return plan.source()
        .withEndpoints(Stream.concat(endpoints.stream(), outvoted.stream()).distinct().toList());
  }

  /** Resolves the endpoints again if the members may have changed. Usually costs one request. */
  void refresh(EtcdConnection connection, Repository repository) {
    Duration age = Duration.ofNanos(System.nanoTime() - resolvedNanos);
    boolean recheck = age.compareTo(RECHECK_WHILE_DOWN) > 0;
    try {
      Known now = new Known(connection.clusterId(), entries(connection.memberList()));
      recheck =
          !connection.isKine()
              && (!now.equals(seen.peek())
                  || (age.compareTo(RECHECK) > 0 && !endpoints.equals(configured)));
    } catch (LodestoneException e) {
      LOG.atDebug().setCause(e).log("cannot list the members");
    }
    if (recheck) {
      resolve(repository);
    }
  }

  /** Asks every configured endpoint. Changes nothing if no member can be found. */
  @CanIgnoreReturnValue
  ClientOptions resolve(Repository repository) {
    List<MemberListing> answers =
        configured.stream()
            .flatMap(endpoint -> MemberListing.at(endpoint, plan.source()).stream())
            .toList();
    List<MemberListing> majority = majority(answers);
    majority.stream().findFirst().ifPresent(this::remember);
    outvoted =
        answers.stream()
            .filter(one -> !majority.isEmpty() && !majority.contains(one))
            .map(MemberListing::endpoint)
            .toList();
    if (majority.size() == configured.size() || (majority.isEmpty() && !answers.isEmpty())) {
      use(configured); // Without a majority, the connection itself refuses to mix clusters.
    } else {
      List<Known> history = Stream.concat(seen.stream(), recorded(repository).stream()).toList();
      majority.stream()
          .findFirst()
          .or(() -> askKnown(history))
          .ifPresent(present -> use(follow(present, majority, history)));
    }
    resolvedNanos = System.nanoTime();
    return source();
  }

  private static List<MemberListing> majority(List<MemberListing> answers) {
    return answers.stream()
        .map(one -> answers.stream().filter(one::agreesWith).toList())
        .filter(group -> 2 * countMembers(group) > countMembers(answers))
        .findFirst()
        .orElse(List.of());
  }

  /** A member that also answers at a shared endpoint has one vote. */
  private static long countMembers(List<MemberListing> answers) {
    return answers.stream()
        .map(one -> Map.entry(one.clusterId(), one.memberId()))
        .distinct()
        .count();
  }

  private List<Endpoint> follow(
      MemberListing present, List<MemberListing> answering, List<Known> history) {
    remember(present);
    Set<Endpoint> chosen = new LinkedHashSet<>(Lists.transform(answering, MemberListing::endpoint));
    List<MemberList.Entry> members = entries(present.members());
    List<String> ids = Lists.transform(members, MemberList.Entry::id);
    boolean replaced =
        listsFormerMember(present, answering)
            || history.stream()
                .filter(known -> known.clusterId().equals(present.clusterId()))
                .flatMap(known -> known.members().stream())
                .anyMatch(member -> !member.learner() && !ids.contains(member.id()));
    List<Endpoint> silent = new ArrayList<>();
    for (MemberList.Entry member : replaced ? members : List.<MemberList.Entry>of()) {
      if (answering.stream().noneMatch(one -> isFrom(one, member))) {
        Optional<MemberListing> answer =
            advertised(member)
                .flatMap(url -> MemberListing.at(url, plan.source()).stream())
                .filter(one -> isFrom(one, member) || !present.agreesWith(one))
                .findFirst();
        answer.filter(present::agreesWith).ifPresent(one -> chosen.add(one.endpoint()));
        if (answer.isEmpty()) {
          advertised(member).limit(1).forEach(silent::add);
        }
      }
    }
    // Advertised URLs may be of no use from here. They count only once one of them has answered.
    chosen.addAll(chosen.size() > answering.size() ? silent : configured);
    outvoted.forEach(chosen::remove);
    return List.copyOf(chosen);
  }

  /**
   * A recovered cluster has a new id, so no history shows the members that it has lost. Settings
   * that name the members directly show them: as silent endpoints that nobody advertises.
   */
  private boolean listsFormerMember(MemberListing present, List<MemberListing> answering) {
    List<Endpoint> urls = entries(present.members()).stream().flatMap(this::advertised).toList();
    List<Endpoint> alive = Lists.transform(answering, MemberListing::endpoint);
    boolean allLocal = configured.stream().allMatch(Endpoint::isLocal);
    Predicate<Endpoint> ofMember = url -> urls.contains(url) || (!allLocal && url.isLocal());
    return alive.stream().anyMatch(ofMember)
        && configured.stream().anyMatch(url -> !alive.contains(url) && !ofMember.test(url));
  }

  /** The address of a former member may belong to another cluster by now. */
  private Optional<MemberListing> askKnown(List<Known> history) {
    Set<Endpoint> asked = new HashSet<>(configured);
    for (Known known : history) {
      List<MemberListing> answers = new ArrayList<>();
      for (MemberList.Entry member : known.members()) {
        advertised(member)
            .filter(asked::add)
            .flatMap(url -> MemberListing.at(url, plan.source()).stream())
            .filter(one -> one.clusterId().equals(known.clusterId()) && isFrom(one, member))
            .forEach(answers::add);
      }
      if (!answers.isEmpty()) {
        return majority(answers).stream().findFirst();
      }
    }
    return Optional.empty();
  }

  private Stream<Endpoint> advertised(MemberList.Entry member) {
    boolean allLocal = configured.stream().allMatch(Endpoint::isLocal);
    return AdvertisedUrls.usableWith(plan.source(), member.clientUrls()).stream()
        .filter(url -> !member.learner() && (allLocal || !url.isLocal()));
  }

  private static boolean isFrom(MemberListing answer, MemberList.Entry member) {
    return Long.toHexString(answer.memberId()).equals(member.id());
  }

  private static List<MemberList.Entry> entries(List<Member> members) {
    return members.stream()
        .map(MemberList.Entry::of)
        .sorted(Comparator.comparing(MemberList.Entry::id))
        .toList();
  }

  private List<Known> recorded(Repository repository) {
    ConfiguredCluster cluster = ConfiguredCluster.here(Optional.of(plan.name()), configured);
    try {
      Lineage lineage =
          new LineageResolver(
                  repository.forCluster(Optional.of(cluster)).warningTo(warning -> {}), clock)
              .current();
      if (!new OwnerRecords(repository.origins()).read(lineage).recognizes(cluster)) {
        return List.of();
      }
      List<Known> lists = new ArrayList<>();
      // A timeline that began after the members were replaced does not have the first ones.
      for (Lineage timeline : Lists.reverse(repository.lineages())) {
        if (timeline.clusterId() == lineage.clusterId() && lists.size() < RECORDED_LISTS) {
          new RepositorySource(repository, timeline)
              .notes()
              .newest(MemberList.SERIES, MemberList.class, RECORDED_LISTS)
              .forEach(
                  list -> lists.add(new Known(new ClusterId(lineage.clusterId()), list.members())));
        }
      }
      return lists;
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      LOG.atDebug().setCause(e).log("the repository has no member lists to go by");
      return List.of();
    }
  }

  private void remember(MemberListing answer) {
    Known known = new Known(answer.clusterId(), entries(answer.members()));
    seen.remove(known);
    seen.addFirst(known);
  }

  private void use(List<Endpoint> chosen) {
    if (!Set.copyOf(chosen).equals(Set.copyOf(endpoints))) {
      LOG.atWarn()
          .addKeyValue("cluster", plan.name())
          .addKeyValue("endpoints", chosen)
          .addKeyValue("notMembers", outvoted)
          .addKeyValue(
              "hint", "other commands use the endpoints in the settings, so keep those current")
          .log("the members have changed; the backup follows them");
    }
    endpoints = chosen;
  }
}
