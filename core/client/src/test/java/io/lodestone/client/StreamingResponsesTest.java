package io.lodestone.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Random;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server that always has more to send. Each response is the number of its bytes. */
final class StreamingResponsesTest {
  private static final int LARGE = 2 << 20;

  private final EagerCall call = new EagerCall();

  @Test
  void smallResponsesArriveBeyondThePrefetch() throws Exception {
    try (var responses = StreamingResponses.start("test", call, 8, Integer::intValue)) {
      call.deliver(() -> 400);

      assertThat(call.waiting.size()).isBetween(250, 280);
      assertThat(responses.poll(Duration.ZERO)).contains(400);
    }
  }

  @Test
  void responsesOfUnknownSizeDoNot() throws Exception {
    try (var responses = StreamingResponses.start("test", call, 8)) {
      call.deliver(() -> 1);

      assertThat(call.waiting).hasSize(8);
      assertThat(responses.poll(Duration.ZERO)).contains(1);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 8})
  void noMixOfSizesStallsTheStreamOrExceedsTheBound(int prefetch) throws Exception {
    Random random = new Random(prefetch);
    try (var responses = StreamingResponses.start("test", call, prefetch, Integer::intValue)) {
      for (int round = 0; round < 2000; round++) {
        call.deliver(() -> random.nextInt(10) == 0 ? LARGE : random.nextInt(20_000));

        assertThat(call.waiting).isNotEmpty();
        assertThat(call.waiting.stream().mapToLong(Integer::longValue).sum())
            .isLessThanOrEqualTo((long) prefetch * LARGE + (128 << 10));
        for (int left = 1 + random.nextInt(call.waiting.size()); left > 0; left--) {
          assertThat(responses.poll(Duration.ZERO)).contains(call.waiting.remove());
        }
      }
    }
  }

  private static final class EagerCall extends ClientCall<Void, Integer> {
    private final Queue<Integer> waiting = new ArrayDeque<>();
    private Listener<Integer> listener = new Listener<>() {};
    private int requested;

    /** Sends as many responses as flow control allows. */
    void deliver(IntSupplier sizes) {
      while (requested > 0) {
        requested--;
        int response = sizes.getAsInt();
        waiting.add(response);
        listener.onMessage(response);
      }
    }

    @Override
    public void start(Listener<Integer> responses, Metadata headers) {
      listener = responses;
    }

    @Override
    public void request(int responses) {
      requested += responses;
    }

    @Override
    public void cancel(String message, Throwable cause) {}

    @Override
    public void halfClose() {}

    @Override
    public void sendMessage(Void request) {}
  }
}
