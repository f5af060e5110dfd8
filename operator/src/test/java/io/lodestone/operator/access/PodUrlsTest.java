package io.lodestone.operator.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.operator.crd.Assessment;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PodUrlsTest extends PodFixture {
  private static final String HOST = "kv-1.peers.shop.svc.cluster.local";
  private static final String STATED =
      "env: ["
          + POD
          + "], "
          + """
          args: ['--initial-advertise-peer-urls=https://$(POD).peers.shop.svc.cluster.local:2380',
          '--listen-client-urls=http://127.0.0.1:2379,https://0.0.0.0:4001',
          '--advertise-client-urls=https://kv.shop.svc:4001,https://$(POD).peers.shop.svc.cluster.local:4001']""";

  private PodUrls urls(String fields) {
    return new PodUrls(pods(fields), 1);
  }

  @Test
  void prefersPodToStoredDefaults() {
    assertThat(urls(STATED).peerUrls()).containsExactly("https://" + HOST + ":2380");
    assertThat(urls(STATED).endpoint()).isEqualTo("https://" + HOST + ":4001");
  }

  @Test
  void usesSpecIfPodStatesNothing() {
    assertThat(urls("args: []").peerUrls()).containsExactly("http://kv-1.peers.shop.svc:2380");

    peerUrl = "http://{pod}.{service}:7001";
    port = 4001;

    assertThat(urls("args: []").peerUrls()).containsExactly("http://kv-1.peers:7001");
    assertThat(urls("args: []").endpoint()).isEqualTo("kv-1.peers.shop.svc:4001");
  }

  @Test
  void refusesSpecThatContradictsPod() {
    peerUrl = "https://{pod}.{service}:2380";

    assertThatThrownBy(urls(STATED)::requireSpecMatchesPod).hasMessageContaining(HOST);
  }

  @Test
  void refusesOtherRecordedUrlUntilSpecConfirmsPod() {
    List<String> recorded = List.of("http://" + HOST + ":2380");
    assertThatThrownBy(() -> urls(STATED).requireMatch(recorded, "the backup"))
        .hasMessageStartingWith("the backup has kv-1 at http://");

    peerUrl = "https://{pod}.peers.shop.svc.cluster.local:2380";

    assertThatCode(() -> urls(STATED).requireMatch(recorded, "")).doesNotThrowAnyException();
  }

  @Test
  void refusesGuessThatRecordedUrlContradicts() {
    assertThatThrownBy(() -> urls("args: []").requireMatch(List.of("http://kv-1.peers:2380"), ""))
        .satisfies(
            e ->
                assertThat(Assessment.failure("", e).message())
                    .endsWith("'http://{pod}.peers:2380'"));
  }

  @Test
  void correctsDefaultThatEarlierReleaseRestored() {
    assertThatCode(() -> urls(STATED).requireMatch(List.of("http://kv-1.peers.shop.svc:2380"), ""))
        .doesNotThrowAnyException();
  }

  @Test
  void tellsPodFromItsNamesakeInAnotherNamespace() {
    assertThat(urls(STATED).namesThisPod(List.of("http://" + HOST + ":2380"))).isTrue();
    assertThat(urls(STATED).namesThisPod(List.of("http://kv-1.peers.shop2.svc:2380"))).isFalse();
  }
}
