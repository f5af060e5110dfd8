package io.lodestone.repository.notes;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.repository.objects.ForwardingStore;
import io.lodestone.repository.objects.MemoryObjectStore;
import io.lodestone.repository.objects.RefusedStoreException;
import org.junit.jupiter.api.Test;

final class BaseRequestsTest {
  @Test
  void endsRequestInStoreThatForbidsDeletions() throws Exception {
    BaseRequests requests =
        new BaseRequests(
            new ForwardingStore(new MemoryObjectStore()) {
              @Override
              public void delete(String name) {
                throw new RefusedStoreException("409 BlobImmutableDueToPolicy", "", null);
              }
            },
            1);
    requests.ask();

    requests.answered(requests.waiting().orElseThrow());

    assertThat(requests.waiting()).isEmpty();
    requests.ask();
    assertThat(requests.waiting()).isPresent();
  }
}
