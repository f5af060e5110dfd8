package io.lodestone.client;

import io.lodestone.api.ErrorCode;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.etcdserverpb.StatusResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a cluster may be sent AuthStatus. etcd 3.5 appends that request to the Raft log
 * even while other members run 3.4, and those panic when they apply it. Thread-safe.
 */
@NullMarked
final class AuthStatusSupport {
  private static final Logger LOG = LoggerFactory.getLogger(AuthStatusSupport.class);
  private static final Pattern TOO_OLD = Pattern.compile("3\\.[0-4]\\..*");
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration SURVEY_PAUSE = Duration.ofMinutes(1);

  /** A new cluster reports 3.0 until it knows the versions of all members. */
  private static final Pattern CLUSTER_VERSION =
      Pattern.compile("\"etcdcluster\": ?\"(3\\.[1-9][^\"]*)\"");

  /** An older member cannot join a cluster that has been upgraded. */
  private volatile boolean supported;

  /** Members that do not answer cost a timeout each, so they are not asked at every poll. */
  private volatile long nextSurveyNanos = System.nanoTime();

  /**
   * @param lastAnswered the endpoint that has answered the connection's last request
   */
  boolean isSupported(EtcdConnection cluster, Supplier<Endpoint> lastAnswered) {
    if (!supported) {
      supported = probe(cluster, lastAnswered);
    }
    return supported;
  }

  private boolean probe(EtcdConnection cluster, Supplier<Endpoint> lastAnswered) {
    try {
      String version = cluster.anyStatus().status().getVersion();
      return version.startsWith("3.5.")
          ? !mayHaveOldMember(cluster, lastAnswered.get())
          : !isTooOld(version);
    } catch (StoreException e) {
      // A user who may not ask for the members' status may still be allowed AuthStatus.
      if ((e.code() == ErrorCode.USER_EMPTY || e.code() == ErrorCode.PERMISSION_DENIED)
          && clusterVersion(cluster.options(), lastAnswered.get())
              .filter(version -> !isTooOld(version))
              .isPresent()) {
        return true;
      }
      throw e;
    }
  }

  private boolean mayHaveOldMember(EtcdConnection cluster, Endpoint asked) {
    List<Member> members = cluster.memberList();
    if (members.size() < 2) {
      return false;
    }
    ClientOptions quick = cluster.options().withTimeouts(PROBE_TIMEOUT, PROBE_TIMEOUT);
    return clusterVersion(quick, asked)
        .map(AuthStatusSupport::isTooOld)
        .orElseGet(() -> !surveyFindsOnlyNew(quick, members));
  }

  /** A member that does not answer under its own id may be old. That goes for learners too. */
  private boolean surveyFindsOnlyNew(ClientOptions options, List<Member> members) {
    if (System.nanoTime() - nextSurveyNanos < 0) {
      return false;
    }
    Set<Endpoint> urls = new LinkedHashSet<>(options.endpoints());
    members.forEach(
        one -> urls.addAll(AdvertisedUrls.usableWith(options, one.getClientURLsList())));
    ClusterSurvey survey =
        ClusterSurvey.of(members, List.copyOf(urls), url -> statusAt(options, url));
    if (!members.stream().map(Member::getID).allMatch(survey::reaches)) {
      nextSurveyNanos = System.nanoTime() + SURVEY_PAUSE.toNanos();
      return false;
    }
    return survey.answers().stream().noneMatch(one -> isTooOld(one.status().getVersion()));
  }

  /** The lowest version of all members, also of those that are down. */
  private static Optional<String> clusterVersion(ClientOptions options, Endpoint member) {
    try {
      return CLUSTER_VERSION
          .matcher(new MetricsScraper(options).page(member, "/version"))
          .results()
          .map(found -> found.group(1))
          .findFirst();
    } catch (IOException e) {
      LOG.atDebug().setCause(e).log("cannot read the cluster's version");
      return Optional.empty();
    }
  }

  private static StatusResponse statusAt(ClientOptions options, Endpoint member) {
    try (EtcdConnection alone = EtcdConnection.open(options.withEndpoints(List.of(member)))) {
      return alone.status(member);
    }
  }

  private static boolean isTooOld(String version) {
    return TOO_OLD.matcher(version).matches();
  }
}
