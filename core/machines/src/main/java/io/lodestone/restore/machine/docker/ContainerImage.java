package io.lodestone.restore.machine.docker;

import com.fasterxml.jackson.databind.JsonNode;
import io.lodestone.json.RecordCodec;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.docker.engine.DockerEngine;
import io.lodestone.restore.machine.docker.engine.InspectedContainer;
import io.lodestone.restore.machine.platform.InstallationRecord;
import io.lodestone.restore.root.RootFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * The image that etcd's container ran; see docs/formats/installation-record.md. Immutable.
 *
 * <p>Docker's classic store gives an image a digest only when it is pulled or pushed. The
 * containerd store gives every image its id as a digest, so there only a registry can tell.
 *
 * @param name as the container was given it
 * @param digest as {@code REPOSITORY@sha256:...}
 * @param inRegistry whether a bare machine can pull it
 */
record ContainerImage(String name, String id, Optional<String> digest, boolean inRegistry) {
  private static final RecordCodec CODEC = new RecordCodec(Map.of(), Map.of());

  /** The agent records the container every minute, which is too often to ask a registry. */
  private static final Duration ASK_INTERVAL = Duration.ofHours(1);

  ContainerImage {
    Objects.requireNonNull(name);
    Objects.requireNonNull(id);
  }

  static String pathOf(String container) {
    return InstallationRecord.pathOf(container).replaceFirst("\\.json$", ".image-1");
  }

  /** Judges by the digest alone. */
  static ContainerImage of(String name, String id, Optional<String> digest) {
    return new ContainerImage(
        name, id, digest, digest.filter(one -> !one.endsWith("@" + id)).isPresent());
  }

  /** Asks the engine, but no registry. */
  static ContainerImage of(InspectedContainer found, DockerEngine engine)
      throws IOException, InterruptedException {
    String id = found.json().path("Image").asText();
    return of(
        found.json().at("/Config/Image").asText(),
        id,
        engine
            .find("image", id)
            .map(image -> image.at("/RepoDigests/0").asText())
            .filter(digest -> !digest.isEmpty()));
  }

  /** Records a container's image. Asks its registry if the digest proves nothing. */
  static void record(InspectedContainer found, DockerEngine engine)
      throws IOException, InterruptedException {
    ContainerImage image = of(found, engine);
    Path file = engine.machine().resolve(pathOf(found.name()));
    Optional<ContainerImage> earlier = read(engine.machine(), found.name());
    if (earlier.filter(image::isSameAs).isPresent()
        && (earlier.get().inRegistry || isRecent(file))) {
      return;
    }
    boolean inRegistry =
        image.inRegistry || (image.digest.isPresent() && engine.canPull(image.digest.get()));
    byte[] json = CODEC.write(new ContainerImage(image.name, image.id, image.digest, inRegistry));
    RootFiles.write(file, new String(json, StandardCharsets.UTF_8) + "\n", RootFiles.PRIVATE);
  }

  private boolean isSameAs(ContainerImage other) {
    return name.equals(other.name) && id.equals(other.id) && digest.equals(other.digest);
  }

  private static boolean isRecent(Path file) throws IOException {
    return Files.getLastModifiedTime(file).toInstant().plus(ASK_INTERVAL).isAfter(Instant.now());
  }

  /** Empty if there is none. A damaged one is logged and ignored, as a damaged record is. */
  static Optional<ContainerImage> read(Machine machine, String container) throws IOException {
    Optional<String> text = machine.text(pathOf(container));
    if (text.isEmpty()) {
      return Optional.empty();
    }
    byte[] json = text.get().getBytes(StandardCharsets.UTF_8);
    try {
      return Optional.of(CODEC.read(ContainerImage.class, json, 0, json.length));
    } catch (IOException e) {
      LoggerFactory.getLogger(ContainerImage.class)
          .atWarn()
          .addKeyValue("file", pathOf(container))
          .log("ignoring an unreadable record of an image");
      return Optional.empty();
    }
  }

  /**
   * Returns a reference to this very image, if the engine has it. A tag such as {@code latest} may
   * name another release of etcd by now.
   */
  Optional<String> findIn(DockerEngine engine) throws IOException, InterruptedException {
    for (String reference : Stream.concat(Stream.of(name), digest.stream()).toList()) {
      Optional<JsonNode> image = engine.find("image", reference);
      if (image.isPresent()
          && (!reference.equals(name) || image.get().path("Id").asText().equals(id))) {
        return Optional.of(reference);
      }
    }
    return engine.find("image", id).map(any -> id);
  }

  /**
   * Returns a reference that the engine has, after a pull if need be. An image of no registry that
   * was built again has another id, so its name suffices. Fails with a hint.
   */
  String fetch(DockerEngine engine) throws IOException, InterruptedException {
    Optional<String> present = findIn(engine);
    if (present.isPresent()) {
      return present.get();
    }
    Optional<String> failure =
        digest.isPresent() ? engine.pull(digest.get()) : Optional.of("it is in no registry");
    if (failure.isEmpty()) {
      return digest.orElseThrow();
    }
    if (!inRegistry && engine.find("image", name).isPresent()) {
      return name;
    }
    throw ImageSupply.refusal(engine.machine(), name, failure.get());
  }
}
