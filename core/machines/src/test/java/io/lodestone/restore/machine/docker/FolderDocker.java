package io.lodestone.restore.machine.docker;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lodestone.json.JsonMappers;
import io.lodestone.restore.machine.FolderMachine;
import io.lodestone.restore.machine.docker.engine.DockerEngine;
import io.lodestone.restore.machine.find.InstallationFinder;
import io.lodestone.restore.machine.find.InstallationRecords;
import io.lodestone.restore.machine.platform.MemberDescription;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Docker on a {@link FolderMachine}, with etcd in a Compose project. A script replays the shortened
 * answer of a real engine. The command line's DockerTest runs that engine.
 */
@NullMarked
final class FolderDocker {
  static final String NAME = "app-etcd-1";
  static final String VOLUME = "/var/lib/docker/volumes/app_etcd_data/_data";
  private static final String VARIABLES =
      "ETCD_NAME=cp1 ETCD_DATA_DIR=/bitnami/etcd/data ETCD_ADVERTISE_CLIENT_URLS=http://etcd:2379 ETCD_LISTEN_CLIENT_URLS=http://0.0.0.0:2379";

  final FolderMachine host;
  final ObjectNode inspected;

  FolderDocker(FolderMachine host) throws IOException {
    this.host = host;
    host.program(
        "/usr/bin/docker",
        """
        cd "${0%%/usr/*}/run" || exit
        case $1 in
          ps) [ ! -e container ] || echo fdd171f0a177; [ ! -e application ] || echo aa ;;
          container) case $* in *' aa') cat application ;; esac
            cat container || { echo 'Error: No such container'; exit 1; } ;;
          volume) echo '{"Driver": "local", "Mountpoint": "%s", "Options": null}' ;;
          image) for name; do :; done
            cat image || cat "image-$name" || { echo 'Error: No such image'; exit 1; } ;;
          pull) echo "$*" >>calls; cp registry image || { echo 'pull access denied'; exit 1; } ;;
          tag) echo "$*" >>calls ;;
          network) echo 'Error: network not found'; exit 1 ;;
          compose) [ ! -e ../usr/bin/docker-compose ] ;;
          stop) sed -i 's/"Running":true/"Running":false/; s/"Pid":70/"Pid":0/' container ;;
          start) sed -i 's/"Running":false/"Running":true/; s/"Pid":0/"Pid":70/' container ;;
        esac
        """
            .formatted(VOLUME));
    host.unit("/usr/lib/systemd/system/docker.service", "ExecStart=/usr/sbin/dockerd");
    host.write("/run/docker.sock", "");
    host.write(
        "/srv/app/compose.yaml",
        "services:\r\n  etcd:\r\n    env_file:\r\n      - './etcd.env'\r\n");
    host.write("/srv/app/etcd.env", "ETCD_NAME=cp1\n");
    inspected =
        (ObjectNode)
            JsonMappers.plain()
                .readTree(
                    Files.readString(Path.of("src/test/resources/docker/inspect-20.10.json")));
    change("/State", "Pid", 70);
    listProcesses("etcd");
  }

  void listProcesses(String command) throws IOException {
    host.listProcess("/bin/sh", Instant.now(), command, VARIABLES);
    host.write("/proc/71/status", "PPid:\t70\nUid:\t1001\t1001\n");
    host.write("/proc/71/cgroup", "0::/docker/fdd171f0a177\n");
    host.write("/proc/1/cmdline", "dockerd\0");
    host.write("/proc/1/status", "NSpid:\t1\n");
  }

  /** Changes a field of etcd's container. */
  void change(String parent, String field, Object value) throws IOException {
    inspected.withObject(parent).set(field, JsonMappers.plain().valueToTree(value));
    host.write("/run/container", inspected + "\n");
  }

  /** Adds the running service {@code apisix} to the project. */
  void addApplication(String restartPolicy) throws IOException {
    ObjectNode application = inspected.deepCopy().put("Name", "/app-apisix-1");
    application.withObject("/Config/Labels").put("com.docker.compose.service", "apisix");
    application.withObject("/State").put("Pid", 90);
    application.withObject("/HostConfig/RestartPolicy").put("Name", restartPolicy);
    host.write("/run/application", application + "\n");
  }

  MemberDescription describe() throws IOException, InterruptedException {
    return new InstallationFinder(host.machine).describe(Optional.empty());
  }

  /** Does what the agent does each minute. */
  void record() throws IOException, InterruptedException {
    InstallationRecords.save(host.machine, describe(), "1f");
  }

  boolean isRunning() throws IOException, InterruptedException {
    return new DockerEngine(host.machine).inspect(NAME).orElseThrow().isRunning();
  }
}
