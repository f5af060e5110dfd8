package io.lodestone.server.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.stub.ServerCallStreamObserver;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.ports.call.MemoryLimiter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

final class ResponseMemoryLimitTest {
  private static final int ANSWER_BYTES = 2 * MemoryLimiter.SMALL_BYTES;
  private final ResponseMemoryLimit memory =
      new ResponseMemoryLimit(new MemoryLimiter(2 * ANSWER_BYTES));
  private final List<Integer> read = new ArrayList<>();

  /** A client that has not received anything yet. */
  private static final class Client extends ServerCallStreamObserver<RangeResponse> {
    private Runnable onClose = () -> {};
    private Runnable onCancel = () -> {};

    @Override
    public void setOnCloseHandler(Runnable handler) {
      onClose = handler;
    }

    @Override
    public void setOnCancelHandler(Runnable handler) {
      onCancel = handler;
    }

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public void setCompression(String compression) {}

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void setOnReadyHandler(Runnable handler) {}

    @Override
    public void request(int count) {}

    @Override
    public void setMessageCompression(boolean enable) {}

    @Override
    public void disableAutoInboundFlowControl() {}

    @Override
    public void onNext(RangeResponse response) {}

    @Override
    public void onError(Throwable failure) {}

    @Override
    public void onCompleted() {}
  }

  private static RangeResponse answer() {
    ByteString value = ByteString.copyFrom(new byte[ANSWER_BYTES]);
    return RangeResponse.newBuilder().addKvs(KeyValue.newBuilder().setValue(value)).build();
  }

  private Client sent() {
    Client client = new Client();
    memory.sendFrom(client, () -> CompletableFuture.completedFuture(answer()));
    return client;
  }

  /** One that is answered as soon as it is read. */
  private Client asks(int number) {
    Client client = new Client();
    memory.sendFrom(
        client,
        () ->
            memory.whenAdmitted(
                () -> {
                  read.add(number);
                  return answer();
                },
                Runnable::run));
    return client;
  }

  @Test
  void readsWaitUntilOthersHaveTheirAnswers() {
    Client first = sent();
    assertThat(memory.hasMemory()).isTrue();
    Client second = sent();
    assertThat(memory.hasMemory()).isFalse();

    Client third = asks(3);
    asks(4);
    assertThat(read).isEmpty();

    first.onClose.run();
    assertThat(read).containsExactly(3);
    second.onCancel.run();
    third.onClose.run();
    assertThat(read).containsExactly(3, 4);
  }

  @Test
  void anAnswerThatNobodyWaitsForTakesNothing() {
    Client gone = new Client();
    CompletableFuture<RangeResponse> late = new CompletableFuture<>();
    memory.sendFrom(gone, () -> late);
    gone.onCancel.run();
    late.complete(answer());

    sent();

    assertThat(memory.hasMemory()).isTrue();
  }

  @Test
  void clientsThatTakeNothingDoNotHoldUpOthersForEver() {
    List<Client> stuck = List.of(sent(), sent());
    asks(3);
    for (int i = 0; i < 4; i++) {
      memory.tick();
    }
    assertThat(read).isEmpty();

    memory.tick();

    assertThat(read).containsExactly(3);
    stuck.forEach(client -> client.onClose.run());
    sent();
    assertThat(memory.hasMemory()).isFalse();
  }

  @Test
  void whatThePoolRejectsTakesNothing() {
    CompletableFuture<RangeResponse> rejected =
        memory.whenAdmitted(
            ResponseMemoryLimitTest::answer,
            task -> {
              throw new RejectedExecutionException("full");
            });

    assertThat(rejected).isCompletedExceptionally();
    sent();
    assertThat(memory.hasMemory()).isTrue();
  }
}
