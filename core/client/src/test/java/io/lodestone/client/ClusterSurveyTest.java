package io.lodestone.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.lodestone.api.ErrorCode;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.AlarmMember;
import io.lodestone.api.etcdserverpb.AlarmType;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.etcdserverpb.ResponseHeader;
import io.lodestone.api.etcdserverpb.StatusResponse;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What follows from given answers. {@link SharedAddressTest} asks real members. */
final class ClusterSurveyTest {
  private static final List<Member> MEMBERS =
      List.of(
          member(1).build(),
          member(2).build(),
          member(3).build(),
          member(4).setIsLearner(true).build());

  @Test
  void countsEachVoterOnceAtItsOwnAddress() {
    ClusterSurvey survey =
        survey(
            Map.of("service", status(1).build(), "m1", status(1).build(), "m4", status(4).build()),
            "service",
            "m1",
            "m2",
            "m4");

    assertThat(survey.reachable())
        .extracting(MemberStatus::name, voter -> voter.endpoint().host())
        .containsExactly(tuple("m1", "m1"));
    assertThat(survey.reachesMajority()).isFalse();
    assertThat(survey.unreachable()).extracting(Member::getName).containsExactly("m2", "m3");
    assertThat(survey.failures()).containsOnlyKeys(Endpoint.parse("m2"));
  }

  @Test
  void prefersLeaderOfHighestTerm() {
    ClusterSurvey survey =
        survey(
            Map.of(
                "m1",
                status(1).setLeader(1).setRaftTerm(2).build(),
                "m2",
                status(2).setLeader(2).setRaftTerm(3).build()),
            "m1",
            "m2");

    assertThat(survey.leader().map(MemberStatus::name)).hasValue("m2");
  }

  @Test
  void readsAlarmsAmongErrors() {
    StatusResponse status =
        status(1)
            .addErrors("etcdserver: no leader")
            .addErrors("memberID:18446744073709551609 alarm:CORRUPT ")
            .addErrors("memberID:2  alarm:NOSPACE")
            .addErrors("alarm:CORRUPT ")
            .build();

    assertThat(survey(Map.of("m1", status, "service", status), "m1", "service").alarms())
        .extracting(AlarmMember::getMemberID, AlarmMember::getAlarm)
        .containsExactly(
            tuple(-7L, AlarmType.CORRUPT),
            tuple(2L, AlarmType.NOSPACE),
            tuple(0L, AlarmType.CORRUPT));
  }

  @Test
  void distinguishesRefusalFromAbsence() {
    ClusterSurvey absent = survey(Map.of(), "m1");
    ClusterSurvey refused =
        ClusterSurvey.of(
            MEMBERS,
            List.of(Endpoint.parse("m1")),
            endpoint -> {
              throw new StoreException(ErrorCode.PERMISSION_DENIED);
            });

    assertThatThrownBy(absent.requireNoRefusal()::requireAll).hasMessageContaining("no leader");
    assertThatThrownBy(refused::requireNoRefusal).hasMessageContaining("permission denied");
  }

  @Test
  void skipsAdvertisedUrlsThatAreUnusableOrWouldDropTls() {
    List<String> urls =
        List.of("https://:2379", "unixs://etcd.sock", "http://m1:2379", "https://m1:2379");

    assertThat(AdvertisedUrls.usableWith(ClientOptions.of("https://m2"), urls))
        .containsExactly(Endpoint.parse("https://m1"));
  }

  private static ClusterSurvey survey(Map<String, StatusResponse> byHost, String... hosts) {
    return ClusterSurvey.of(
        MEMBERS,
        Stream.of(hosts).map(Endpoint::parse).toList(),
        endpoint -> {
          StatusResponse status = byHost.get(endpoint.host());
          if (status == null) {
            throw new StoreException(ErrorCode.NO_LEADER);
          }
          return status;
        });
  }

  private static Member.Builder member(long id) {
    return Member.newBuilder()
        .setID(id)
        .setName("m" + id)
        .addClientURLs("http://m" + id + ":2379")
        .addClientURLs("http://service:2379");
  }

  private static StatusResponse.Builder status(long id) {
    return StatusResponse.newBuilder().setHeader(ResponseHeader.newBuilder().setMemberId(id));
  }
}
