package io.lodestone.backup.notify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lodestone.backup.config.NotifySettings;
import io.lodestone.json.JsonMappers;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.tls.ReloadingSecret;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DeliveryTest {
  private static final String HOSTILE = "<!channel> <https://x|y> & \"$(id)\"\n\u001b[2J";

  @TempDir Path folder;
  private WebhookServer server;

  @BeforeEach
  void start() throws IOException {
    server = new WebhookServer();
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private static Notification broken(String text) {
    return new Notification(
        Notification.Event.BROKEN, "behind", "prod", "one", Instant.EPOCH, text, Optional.empty());
  }

  private static Receiver webhook(String url) {
    return HttpReceiver.posting("webhook", ReloadingSecret.fixed(url), Notification::toJson);
  }

  private static String textOf(String json) throws IOException {
    return JsonMappers.plain().readTree(json).get("text").asText();
  }

  @Test
  void textOfUsersMentionsNobodyAndLinksNowhere() throws IOException {
    assertThat(textOf(broken(HOSTILE).toSlackJson()))
        .contains("&lt;!channel&gt;", "&amp;")
        .doesNotContain("<", "\n", "\u001b");
  }

  @Test
  void aCommandGetsTheTextAsDataAndNoShellReadsIt() throws Exception {
    Path got = folder.resolve("got");
    String script = "cat >\"$0\"; printf %s \"$LODESTONE_EVENT $LODESTONE_MESSAGE\" >\"$0.env\"";

    new CommandReceiver(List.of("sh", "-c", script, got.toString())).send(broken(HOSTILE));

    assertThat(textOf(Files.readString(got))).contains("\"$(id)\"");
    assertThat(folder.resolve("got.env")).content().startsWith("broken ").contains("$(id)");
  }

  @Test
  void aFailureNamesItsCauseAndNotTheUrl() {
    server.refuse(1);
    String nobody = "http://127.0.0.1:" + FreePorts.take() + "/" + WebhookServer.TOKEN;

    assertThatThrownBy(() -> webhook(server.url("a")).send(broken("")))
        .hasMessage("127.0.0.1 responded with status 503");
    assertThatThrownBy(() -> webhook(nobody).send(broken("")))
        .hasMessage("127.0.0.1 cannot be reached");
    assertThatThrownBy(() -> NotifySettings.parseUrl("hooks " + WebhookServer.TOKEN))
        .hasMessage("that is not a URL")
        .hasNoCause();
    assertThatThrownBy(() -> new CommandReceiver(List.of("false")).send(broken("")))
        .hasMessage("false exited with 1");
  }

  @Test
  void whatIsRefusedIsSentAgainInOrder() throws IOException {
    server.refuse(3);
    try (Outbox outbox = new Outbox(webhook(server.url("a")), "prod", Duration.ofMillis(1))) {
      outbox.add(broken("first"));
      outbox.add(broken("second"));

      await().atMost(Duration.ofMinutes(1)).until(() -> server.bodiesOf("a").size() == 2);
    }
    assertThat(textOf(server.bodiesOf("a").get(0))).isEqualTo("first");
    assertThat(textOf(server.bodiesOf("a").get(1))).isEqualTo("second");
  }

  @Test
  void aReceiverThatHangsDelaysNoSenderAndGetsTheNewest() {
    CountDownLatch back = new CountDownLatch(1);
    List<String> taken = new CopyOnWriteArrayList<>();
    Receiver hanging =
        new Receiver() {
          @Override
          public String name() {
            return "hanging";
          }

          @Override
          public void send(Notification notification) throws InterruptedException {
            back.await();
            taken.add(notification.text());
          }
        };
    try (Outbox outbox = new Outbox(hanging, "prod", Duration.ofMillis(1))) {
      IntStream.rangeClosed(1, 1_000).forEach(i -> outbox.add(broken("" + i)));
      back.countDown();

      await().atMost(Duration.ofMinutes(1)).until(() -> taken.contains("1000"));
    }
    assertThat(taken).hasSize(Outbox.CAPACITY + 1);
  }

  @Test
  void usesProxyForReceiverThatCannotBeReachedDirectly() throws Exception {
    String closed = "http://127.0.0.1:" + FreePorts.take() + "/proxied/path";
    String proxy = URI.create(server.url("any")).getAuthority();

    send(closed, Map.of("http_proxy", "http://" + proxy + "/"));

    assertThat(server.bodiesOf("proxied")).hasSize(1);
    assertThatThrownBy(() -> send(closed, Map.of("HTTP_PROXY", proxy, "NO_PROXY", "a, 127.0.0.1")))
        .hasMessageContaining("cannot be reached");
    assertThatThrownBy(() -> send(closed, Map.of("HTTP_PROXY", "ann:secret@no proxy")))
        .hasMessageContaining("HTTP_PROXY")
        .hasMessageNotContaining("secret");
  }

  private static void send(String url, Map<String, String> environment) throws Exception {
    new HttpReceiver(
            "webhook", ReloadingSecret.fixed(url), Optional.of(Notification::toJson), environment)
        .send(broken("text"));
  }
}
