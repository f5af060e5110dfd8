package io.lodestone.bench;

import com.google.common.collect.ImmutableList;
import com.google.common.io.Closer;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.repository.keys.Keysets;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.storage.Repository;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.sandbox.S3Product;
import io.lodestone.sandbox.S3Server;
import io.lodestone.testkit.FlakyTcpProxy;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * A cluster, a MinIO behind a line that can be slowed, and the settings that {@code init} writes.
 */
@NullMarked
final class BucketSetup implements AutoCloseable {
  private final Closer running = Closer.create();
  final Path folder;
  final EtcdCluster etcd;
  final S3Server bucket;
  final FlakyTcpProxy line;
  private final Path settings;
  private final int metricsPort = FreePorts.take();
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  BucketSetup(Path folder) throws IOException, InterruptedException {
    this(folder, 1);
  }

  BucketSetup(Path folder, int members) throws IOException, InterruptedException {
    this.folder = Files.createDirectories(folder);
    settings = folder.resolve("agent.yaml");
    etcd =
        EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd"))
            .members(members)
            .flags("--quota-backend-bytes=8589934592")
            .start();
    running.register(etcd::close);
    bucket = S3Server.start(S3Product.MINIO, Files.createDirectory(folder.resolve("minio")));
    running.register(bucket::close);
    line = FlakyTcpProxy.to(URI.create(bucket.endpoint()).getAuthority());
    running.register(line::close);
  }

  String address(String name, String endpoint) {
    return "s3://" + bucket.bucket() + "/" + name + "?region=us-east-1&endpoint=" + endpoint;
  }

  String distant(String name) {
    return address(name, "http://" + line.endpoint());
  }

  /** Opens a repository without the line, with the key of {@link #init}. */
  Repository open(String name) throws IOException {
    return Repository.openOrCreate(
        store(name),
        Keysets.open(folder.resolve("default.keyset.json").toString(), System::getenv));
  }

  ObjectStore store(String name) {
    return ObjectStores.open(
        address(name, bucket.endpoint()),
        new ObjectStoreCredentials(bucket.accessKey(), bucket.secretKey()));
  }

  void init(String repository) throws IOException, InterruptedException {
    run("init", repository, "--yes", "--endpoints", String.join(",", etcd.endpoints()));
    completeSettings();
  }

  /**
   * Adds a spool directory and a metrics port to what {@code init} has written, and lets a
   * benchmark change to a new repository.
   */
  void completeSettings() throws IOException {
    editSettings("create-repository: false", "create-repository: true");
    editSettings(
        "(?m)^clusters:",
        "spool-directory: " + folder + "\nlisten: 127.0.0.1:" + metricsPort + "\nclusters:");
  }

  void editSettings(String pattern, String replacement) throws IOException {
    Files.writeString(
        settings,
        Files.readString(settings).replaceFirst(pattern, Matcher.quoteReplacement(replacement)));
  }

  @CanIgnoreReturnValue
  MeasuredProcess run(String... arguments) throws IOException, InterruptedException {
    return MeasuredProcess.of(folder, environment(), command(arguments));
  }

  ChildProcess start(String... arguments) throws IOException {
    return start(Map.of(), arguments);
  }

  ChildProcess start(Map<String, String> variables, String... arguments) throws IOException {
    Map<String, String> all = new HashMap<>(environment());
    all.putAll(variables);
    return ChildProcess.start(
        command(arguments), all, Files.createTempFile(folder, arguments[1], ".log"));
  }

  private List<String> command(String... arguments) {
    return ImmutableList.<String>builder()
        .add("./lodestone")
        .add(arguments)
        .add("--config", settings.toString())
        .build();
  }

  Map<String, String> environment() {
    return Map.of(
        "AWS_ACCESS_KEY_ID", bucket.accessKey(), "AWS_SECRET_ACCESS_KEY", bucket.secretKey());
  }

  /**
   * The agent's first series that matches the pattern; 0 while it has none, or does not listen yet.
   */
  double metric(String pattern) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + metricsPort + "/metrics")).build();
    try {
      Matcher series =
          Pattern.compile("(?m)^lodestone_agent_" + pattern + ".* (\\S+)$")
              .matcher(http.send(request, HttpResponse.BodyHandlers.ofString()).body());
      return series.find() ? Double.parseDouble(series.group(1)) : 0;
    } catch (ConnectException e) {
      return 0;
    }
  }

  /** Waits until a series has reached a value, while the agent runs. */
  void awaitMetric(ChildProcess agent, String pattern, double least)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(10);
    while (metric(pattern) < least) {
      if (agent.endsWithin(Duration.ofMillis(200)) || System.nanoTime() > deadline) {
        throw new IOException(pattern + " stays below " + least + ":\n" + agent.output());
      }
    }
  }

  @Override
  public void close() throws IOException {
    running.close();
  }
}
