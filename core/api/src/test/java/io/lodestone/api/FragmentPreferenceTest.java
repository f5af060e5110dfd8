package io.lodestone.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.lodestone.api.etcdserverpb.WatchCreateRequest;
import org.junit.jupiter.api.Test;

/** A client may take fragments from some servers only. */
final class FragmentPreferenceTest {
  @Test
  void itTravelsInTheRequestBesideWhatStockEtcdGoesBy() throws InvalidProtocolBufferException {
    WatchCreateRequest.Builder request = WatchCreateRequest.newBuilder();
    assertThat(FragmentPreference.takesFragments(request.build())).isFalse();

    FragmentPreference.add(request);
    WatchCreateRequest arrived = WatchCreateRequest.parseFrom(request.build().toByteString());
    assertThat(arrived.getFragment()).isFalse();
    assertThat(FragmentPreference.takesFragments(arrived)).isTrue();
  }

  @Test
  void whoeverAsksForFragmentsAsEtcdsClientsDoTakesThem() {
    WatchCreateRequest request = WatchCreateRequest.newBuilder().setFragment(true).build();
    assertThat(FragmentPreference.takesFragments(request)).isTrue();
  }
}
