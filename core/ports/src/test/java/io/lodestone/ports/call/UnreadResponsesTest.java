package io.lodestone.ports.call;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class UnreadResponsesTest {
  private static final long LIMIT = 1 << 20;

  private final MemoryLimiter limiter = new MemoryLimiter(LIMIT);
  private final UnreadResponses unread = new UnreadResponses(limiter);
  private final List<String> reserved = new ArrayList<>();

  @Test
  void callsGetTheMemoryInTheOrderInWhichTheyAsked() {
    UnreadResponses.Share first = unread.share();
    UnreadResponses.Share second = unread.share();
    UnreadResponses.Share third = unread.share();
    assertThat(reserve(first, "first")).isTrue();
    first.add(LIMIT);
    assertThat(List.of(reserve(second, "second"), reserve(third, "third"))).containsOnly(false);

    first.read();
    assertThat(reserve(first, "first")).isFalse();
    assertThat(reserve(second, "second")).isTrue();
    second.add(LIMIT);
    assertThat(reserved).containsExactly("second");

    second.read();
    assertThat(reserved).containsExactly("second", "third");
  }

  @Test
  void aSmallResponseNeverWaits() {
    unread.share().add(LIMIT);

    assertThat(unread.share().reserve(MemoryLimiter.SMALL_BYTES, () -> {})).isTrue();
  }

  @Test
  void aCallThatEndsKeepsNoMemory() {
    UnreadResponses.Share granted = unread.share();
    UnreadResponses.Share waiting = unread.share();
    assertThat(reserve(granted, "granted")).isTrue();
    assertThat(reserve(waiting, "waiting")).isFalse();

    waiting.close();
    granted.close();
    granted.add(LIMIT);

    assertThat(reserved).isEmpty();
    assertThat(List.of(limiter.take(LIMIT), limiter.take(1))).containsExactly(true, false);
  }

  @Test
  void responsesBecomeOverdueOnlyWhileNoClientReads() {
    MemoryLimiter overdue = new MemoryLimiter(LIMIT);
    UnreadResponses.Share stalled = unread.share(overdue);
    stalled.add(LIMIT);
    tick(4);
    UnreadResponses.Share reading = unread.share();
    reading.add(LIMIT);
    reading.read();
    tick(5);
    assertThat(List.of(limiter.isFree(), overdue.isFree())).containsExactly(false, true);

    tick(1);
    assertThat(List.of(limiter.isFree(), overdue.isFree())).containsExactly(true, false);

    stalled.read();
    assertThat(overdue.isFree()).isTrue();
    assertThat(List.of(limiter.take(LIMIT), limiter.take(1))).containsExactly(true, false);
  }

  @Test
  void memoryThatStaysUnusedGoesToTheNextCall() {
    UnreadResponses.Share idle = unread.share();
    UnreadResponses.Share next = unread.share();
    assertThat(reserve(idle, "idle")).isTrue();
    assertThat(reserve(next, "next")).isFalse();

    tick(4);
    assertThat(reserved).isEmpty();

    tick(1);
    assertThat(reserved).containsExactly("next");
    assertThat(List.of(reserve(next, "next"), reserve(idle, "idle"))).containsExactly(true, false);
  }

  private boolean reserve(UnreadResponses.Share share, String name) {
    return share.reserve(LIMIT, () -> reserved.add(name));
  }

  private void tick(int times) {
    for (int i = 0; i < times; i++) {
      unread.tick();
    }
  }
}
