package io.lodestone.bench;

import com.google.common.base.Splitter;
import java.io.IOException;
import java.net.CookieManager;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** The console's pages in {@link BreadthBench}, as JSON. The past comes from the backup. */
@NullMarked
final class ConsoleTimings {
  private static final Pattern LOGIN_LINK = Pattern.compile("http://\\S+token=\\w+");

  private final BreadthScene scene;
  private final List<String> command;
  private final HttpClient http =
      HttpClient.newBuilder()
          .cookieHandler(new CookieManager())
          .version(HttpClient.Version.HTTP_1_1)
          .build();

  ConsoleTimings(BreadthScene scene) throws IOException {
    this.scene = scene;
    this.command =
        scene.meter.configured("console --listen 127.0.0.1:0 --audit-log", scene.scratch("audit"));
  }

  void changesPage(String suffix) throws Exception {
    scene.meter.repeatServed(
        "Changes page, ten revisions" + suffix,
        "…/changes",
        command,
        console -> {
          URI link = logIn(console);
          return () -> send(address(link, "…/changes?at=" + (scene.end - 10) + "&to=" + scene.end));
        });
  }

  /** Opens each page once, in one console, so a page may profit from those before it. */
  void allPages() throws Exception {
    String key = "key=" + BreadthScene.KEY;
    String past = "at=" + scene.end;
    try (Meter.Running console = scene.meter.start(command)) {
      console.until(
          "console: its start", () -> LOGIN_LINK.matcher(console.process.output()).find());
      URI link = logIn(console);
      console.during("console: 15 s idle", "console", () -> TimeUnit.SECONDS.sleep(15));
      for (String page :
          List.of(
              "/session",
              "/clusters",
              "/clusters/NAME",
              "/activity",
              "…/inspections",
              "…/users",
              "…/leases",
              "…/replicas",
              "…/migration",
              "…/backups",
              "…/moments",
              "…/usage",
              "…/restore?" + past,
              "…/keys?prefix=/registry/",
              "…/search?text=item-1234",
              "…/key?" + key,
              "…/value?" + key,
              "…/history?" + key,
              "…/compare?" + key + "&from=" + scene.base + "&to=" + scene.end,
              "…/changes?" + past,
              "…/key?" + past + "&" + key,
              "…/keys?" + past + "&prefix=/registry/",
              "…/search?" + past + "&text=item-1234")) {
        String route = Splitter.on('?').splitToList(page).get(0);
        String label = "console " + route + (page.contains(past) ? ", in the past" : "");
        console.during(label, route, () -> send(address(link, page)));
      }
    }
  }

  private URI logIn(Meter.Running console) throws Exception {
    console.await(() -> LOGIN_LINK.matcher(console.process.output()).find());
    URI link =
        URI.create(
            LOGIN_LINK
                .matcher(console.process.output())
                .results()
                .findFirst()
                .orElseThrow()
                .group());
    send(link);
    // The console opens its repository in the background.
    URI fromRepository = address(link, "…/restore?at=" + scene.base);
    console.await(() -> request(fromRepository).statusCode() != HttpURLConnection.HTTP_UNAVAILABLE);
    return link;
  }

  private static URI address(URI console, String page) {
    String path = page.replace("…", "/clusters/NAME").replace("NAME", "default");
    return console.resolve("/api/v1" + path);
  }

  private HttpResponse<String> request(URI address) throws IOException, InterruptedException {
    return http.send(HttpRequest.newBuilder(address).build(), HttpResponse.BodyHandlers.ofString());
  }

  private void send(URI address) throws IOException, InterruptedException {
    HttpResponse<String> answer = request(address);
    if (answer.statusCode() >= 400) {
      throw new IOException(address + " answered " + answer.statusCode() + ": " + answer.body());
    }
  }
}
