package io.lodestone.restore.machine.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.lodestone.json.JsonMappers;
import io.lodestone.restore.machine.FolderMachine;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.StartProblem;
import io.lodestone.restore.machine.docker.engine.DockerEngine;
import io.lodestone.restore.machine.find.Platforms;
import io.lodestone.restore.machine.units.UnitFile;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** etcd's container came from {@code docker run}. */
@NullMarked
final class ContainerDefinitionTest {
  private static final String PATH = ContainerDefinition.pathOf(FolderDocker.NAME);

  private final FolderDocker docker;
  private final Machine machine;

  ContainerDefinitionTest(@TempDir Path folder) throws IOException {
    docker = new FolderDocker(new FolderMachine(folder));
    machine = docker.host.machine;
    docker.change("/Config", "Labels", Map.of());
    docker.change("/Config", "Env", List.of("PASSWORD=hunter2"));
  }

  /** Judges the files as those of a bare machine. */
  private List<StartProblem> problemsWithoutEngine() throws Exception {
    Installation member = docker.describe().installation();
    docker.host.endProcesses();
    return Platforms.of(member).problems(machine, member, List.of());
  }

  @Test
  void keepsPrivateDefinitionThatMakesBareMachineReady() throws Exception {
    docker.record();

    assertThat(docker.describe().files()).contains(PATH);
    assertThat(machine.resolve(PATH)).content().contains("hunter2").doesNotContain("fdd171f0a177");
    assertThat(Files.getPosixFilePermissions(machine.resolve(PATH)))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    assertThat(ContainerDefinition.read(machine, FolderDocker.NAME).toString())
        .doesNotContain("hunter2");
    assertThat(problemsWithoutEngine()).isEmpty();
  }

  @Test
  void isNotReadyIfContainerNeedsAnother() throws Exception {
    docker.change("/HostConfig", "VolumesFrom", List.of("data"));
    docker.record();

    assertThat(problemsWithoutEngine()).singleElement().asString().contains("if cp1 is bare");
  }

  @Test
  void keepsDefinitionOnlyUnlessUnitCreatesContainer() throws Exception {
    String unit = UnitFile.FOLDER + "db.service";
    docker.host.unit(unit, "ExecStart=/usr/bin/docker start -a app-etcd-1");
    docker.record();
    assertThat(machine.resolve(PATH)).exists();

    docker.host.unit(unit, "ExecStart=/usr/bin/docker run --name app-etcd-1 etcd");
    docker.record();
    assertThat(machine.resolve(PATH)).doesNotExist();
  }

  @Test
  void refusesRecoveryWithoutImageOfNoRegistry() throws Exception {
    docker.record();
    Files.delete(machine.resolve("/run/container"));
    Installation member = docker.describe().installation();

    assertThat(Platforms.of(member).problems(machine, member, List.of()))
        .singleElement()
        .asString()
        .contains("lacks the image scripted-etcd");
  }

  @Test
  void ignoresDamagedDefinition() throws Exception {
    docker.record();
    docker.host.write(PATH, "{\"container\": hunter2");
    Files.delete(machine.resolve("/run/container"));

    assertThatThrownBy(docker::describe).hasMessageContaining("no longer exists");
  }

  @Test
  void createsContainerFromStoredDefinition() throws Exception {
    docker.host.write(
        PATH, Files.readString(Path.of("src/test/resources/stored/container-definition-1.json")));
    Path socket = machine.resolve("/run/docker.sock");
    Files.delete(socket);
    Map<String, JsonNode> requests;
    try (ServerSocketChannel engine = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      engine.bind(UnixDomainSocketAddress.of(socket));
      FutureTask<Map<String, JsonNode>> served = new FutureTask<>(() -> serve(engine, 3));
      new Thread(served, "engine").start();

      ContainerDefinition.read(machine, FolderDocker.NAME)
          .orElseThrow()
          .create(new DockerEngine(machine), "plain");

      requests = served.get(1, TimeUnit.MINUTES);
    }
    assertThat(requests.keySet())
        .containsExactly(
            "/networks/create n1", "/networks/create n2", "/containers/create?name=plain");
    assertThat(requests)
        .extractingByKey("/containers/create?name=plain")
        .asString()
        .contains("SECRET=hush", "\"HostPort\":\"12379\"", "10.205.0.9", ":/data", "etcd:case");
    assertThat(requests)
        .extractingByKey("/networks/create n1")
        .asString()
        .contains("10.205.0.0/24");
  }

  /** Accepts this many requests, and returns them by their path and name. */
  private static Map<String, JsonNode> serve(ServerSocketChannel engine, int count)
      throws IOException {
    Map<String, JsonNode> requests = new LinkedHashMap<>();
    for (int served = 0; served < count; served++) {
      try (SocketChannel client = engine.accept()) {
        BufferedReader in = new BufferedReader(Channels.newReader(client, StandardCharsets.UTF_8));
        List<String> head = in.lines().takeWhile(line -> !line.isEmpty()).toList();
        JsonNode body = JsonMappers.plain().createParser(in).readValueAsTree();
        String path = head.get(0).replaceAll("POST | HTTP/1.0", "");
        requests.put((path + " " + body.path("Name").asText()).strip(), body);
        client.write(
            ByteBuffer.wrap("HTTP/1.0 201 Created\r\n\r\n".getBytes(StandardCharsets.UTF_8)));
      }
    }
    return requests;
  }
}
