package io.lodestone.testkit;

import io.lodestone.sandbox.EtcdCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.jspecify.annotations.NullMarked;

/** Writes to an etcd that runs with {@code --enable-v2}. */
@NullMarked
public final class V2Keys {
  private V2Keys() {}

  public static void put(EtcdCluster cluster, String path)
      throws IOException, InterruptedException {
    URI key = URI.create("http://" + cluster.endpoints().get(0) + "/v2/keys" + path + "?value=v");
    HttpRequest request =
        HttpRequest.newBuilder(key).PUT(HttpRequest.BodyPublishers.noBody()).build();
    HttpResponse<String> answer =
        HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    if (answer.statusCode() / 100 != 2) {
      throw new IOException(key + ": " + answer.body());
    }
  }
}
