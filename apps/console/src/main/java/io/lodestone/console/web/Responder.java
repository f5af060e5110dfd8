package io.lodestone.console.web;

import static java.nio.charset.StandardCharsets.UTF_8;

import gg.jte.ContentType;
import gg.jte.TemplateEngine;
import gg.jte.output.StringOutput;
import io.javalin.http.Context;
import io.javalin.http.HttpResponseException;
import io.javalin.http.HttpStatus;
import io.lodestone.console.monitor.Fleet;
import io.lodestone.console.request.Failure;
import io.lodestone.console.request.RequestException;
import io.lodestone.repository.deletions.AmbiguousDeletionException;
import java.util.Map;

/** Sends a page or a failure, as HTML or as JSON. Thread-safe. */
final class Responder {
  private final TemplateEngine templates = TemplateEngine.createPrecompiled(ContentType.Html);
  private final Fleet fleet;
  private final Assets assets;

  /** The JSON of a request that has failed. */
  private record ErrorBody(Failure error) {}

  Responder(Fleet fleet, Assets assets) {
    this.fleet = fleet;
    this.assets = assets;
  }

  void show(Context http, String template, Object page) {
    if (Exchanges.isApi(http)) {
      json(http, page);
      return;
    }
    StringOutput html = new StringOutput();
    templates.render(
        template + ".jte", Map.of("frame", new Frame(http, fleet, assets), "page", page), html);
    http.contentType("text/html; charset=utf-8").result(html.toString().getBytes(UTF_8));
  }

  void json(Context http, Object body) {
    http.contentType("application/json").result((ApiJson.of(body) + "\n").getBytes(UTF_8));
  }

  void fail(Exception cause, Context http) {
    Failure failure =
        Failure.of(cause instanceof HttpResponseException refused ? explained(refused) : cause);
    if (cause instanceof AmbiguousDeletionException several) {
      show(http.status(failure.status()), "choices", new Choices(failure, several.candidates()));
      return;
    }
    show(
        http.status(failure.status()),
        "error",
        Exchanges.isApi(http) ? new ErrorBody(failure) : failure);
  }

  private static RequestException explained(HttpResponseException refused) {
    return refused.getStatus() == HttpStatus.CONTENT_TOO_LARGE.getCode()
        ? new RequestException(
            refused.getStatus(), "the request is too large", "etcd accepts values of up to 1.5 MiB")
        : new RequestException(
            refused.getStatus(),
            "there is no such page",
            "check the address, or start from the list of clusters");
  }
}
