package io.lodestone.kubernetes.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.lodestone.kubernetes.diff.FieldDiff;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decodes the samples in k8s.io/api's {@code testdata}, which have every field of every kind set,
 * as protobuf and as JSON. {@code core/kubernetes/update-schema} runs this with the sources of each
 * release.
 */
@EnabledIfSystemProperty(named = "lodestone.kubernetes.sources", matches = ".+")
final class UpstreamSamplesTest {
  private static final Logger LOG = LoggerFactory.getLogger(UpstreamSamplesTest.class);

  /** The envelope of the first names another version, and the JSON of the others is invalid. */
  private static final String FAULTY =
      ".*/(23/.*v2.HorizontalPodAutoscaler|2[23]/.*EphemeralContainers).pb";

  private final StorageCodec codec = new StorageCodec(EncryptionConfiguration.NONE);

  @Test
  void everySampleOfAStoredKindDecodesToItsJsonAndBack() throws Exception {
    Path sources = Path.of(System.getProperty("lodestone.kubernetes.sources"));
    int compared = 0;
    try (Stream<Path> files = Files.walk(sources)) {
      for (Path sample :
          files
              .filter(
                  file ->
                      file.toString().matches(".*/api/testdata/HEAD/.*\\.pb")
                          && !file.toString().matches(FAULTY))
              .toList()) {
        ObjectNode expected =
            (ObjectNode)
                JsonTrees.parse(read(Path.of(sample.toString().replaceFirst("pb$", "json"))));
        if (codec
            .schema()
            .message(expected.path("apiVersion").asText() + "." + expected.path("kind").asText())
            .isPresent()) {
          int minor = Integer.parseInt(sources.relativize(sample).getName(0).toString());
          check(sample, read(sample), expected, minor);
          JsonTrees.objectAt(expected, "metadata").remove("resourceVersion");
          check(sample, codec.encode(expected), expected, minor);
          compared++;
        }
      }
    }
    LOG.atInfo().addKeyValue("samples", compared).log("compared");
    assertThat(compared).isGreaterThan(1_000);
  }

  private void check(Path sample, ByteString value, ObjectNode expected, int minor) {
    DecodedValue decoded =
        codec.decode(ByteString.EMPTY, value, wanted -> minor >= wanted).orElseThrow();
    assertThat(decoded.problem()).as("%s", sample).isEmpty();
    assertThat(FieldDiff.between(expected, decoded.object(), path -> false))
        .as("%s", sample)
        .isEmpty();
    assertThat(decoded.object()).as("%s", sample).isEqualTo(expected);
  }

  private static ByteString read(Path file) throws IOException {
    return ByteString.copyFrom(Files.readAllBytes(file));
  }
}
