package io.lodestone.repository.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

final class OrderedListingTest {
  private static OrderedListing listing(String startAfter, String... names) {
    return new OrderedListing(
        List.of(names).stream().map(name -> new StoredObject(name, 1)).iterator(),
        "s3://bucket/",
        startAfter);
  }

  @Test
  void namesInOrderPass() {
    assertThat(listing("a", "b", "b-c/1", "b/1", "c")).toIterable().hasSize(4);
    assertThat(listing("a", "b/1", "b-c/1", "c")).as("by folders").toIterable().hasSize(3);
  }

  @Test
  void dropsRepeatedStartOnlyOnce() {
    assertThat(listing("a", "a", "b")).toIterable().map(StoredObject::name).containsExactly("b");
    assertThat(listing("a", "a")).isExhausted();
    assertThatThrownBy(() -> listing("a", "a", "a").next()).hasMessageContaining("not ordered");
  }

  @Test
  void aServiceThatListsInNoOrderIsRefused() {
    OrderedListing random = listing("", "b", "a");
    assertThat(random.next().name()).isEqualTo("b");
    assertThatThrownBy(random::next)
        .isInstanceOf(RefusedStoreException.class)
        .hasMessageContaining("its listings are not ordered");
    assertThatThrownBy(() -> listing("b", "a").next()).as("beginning ignored").isNotNull();
  }
}
