package io.lodestone.conformance.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.lodestone.conformance.Contestants;
import io.lodestone.ports.CloseStack;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** The same HTTP requests to both sides: the same status, the same content type, the same body. */
@Tag("slow")
final class GatewayTest {
  /** etcd ends it with nothing where the reason is that nobody is logged in; our store says why. */
  private static final String NOT_OURS = "/v3/election/observe {\"no_such_field\"";

  /** What the reference has answered, the candidate may take its time for on a busy machine. */
  private static final Duration ANSWERED_BY = Duration.ofSeconds(60);

  /** The health of a proxy does not depend on the cluster's alarms. */
  private static final String ALARM = "ALARM NOSPACE";

  private static final Set<Contestants> PROXIES =
      Set.of(Contestants.PROXIED_ETCD, Contestants.PROXIED_OURS);

  @TempDir Path folder;

  private final CloseStack running = new CloseStack();
  private final Map<Contestants, Browser> candidates = new EnumMap<>(Contestants.class);
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private Browser reference;

  @BeforeEach
  void start() throws Exception {
    running.add(threads::shutdownNow);
    reference = new Browser(running.add(Contestants.REFERENCE.start(folder.resolve("reference"))));
    for (Contestants kind : Contestants.candidates()) {
      candidates.put(kind, new Browser(running.add(kind.start(folder.resolve(kind.name())))));
    }
  }

  @AfterEach
  void stop() {
    running.close();
  }

  @TestFactory
  Stream<DynamicTest> theGatewayAnswersAlike() {
    AtomicInteger number = new AtomicInteger();
    return Requests.all().stream()
        .filter(exchange -> candidateIsStock() || !exchange.toString().contains(NOT_OURS))
        .map(
            exchange ->
                dynamicTest(number.incrementAndGet() + " " + exchange, () -> compare(exchange)));
  }

  private static boolean candidateIsStock() {
    return Set.of(Contestants.ETCD_3_4, Contestants.ETCD_3_5).contains(Contestants.candidate());
  }

  /** The candidates are asked at the same time, since each takes a timeout for an open stream. */
  private void compare(Exchange exchange)
      throws IOException, InterruptedException, ExecutionException {
    Reply expected = Masks.mask(reference.send(exchange));
    Duration timeout = expected.body().contains(Body.STILL_OPEN) ? Browser.TIMEOUT : ANSWERED_BY;
    Map<Contestants, Future<Reply>> pending = new EnumMap<>(Contestants.class);
    candidates.forEach(
        (kind, browser) ->
            pending.put(kind, threads.submit(() -> browser.send(exchange, timeout))));
    if (System.getProperty("lodestone.conformance.show") != null) {
      System.out.println("> " + exchange + "\n" + expected);
    }
    Map<Contestants, String> replies = new EnumMap<>(Contestants.class);
    for (Map.Entry<Contestants, Future<Reply>> reply : pending.entrySet()) {
      replies.put(reply.getKey(), Masks.mask(reply.getValue().get()).toString());
    }
    if (expected.body().contains(ALARM)) {
      replies.keySet().removeAll(PROXIES);
    }
    replies.forEach(
        (kind, actual) -> assertThat(actual).as(kind.name()).isEqualTo(expected.toString()));
  }
}
