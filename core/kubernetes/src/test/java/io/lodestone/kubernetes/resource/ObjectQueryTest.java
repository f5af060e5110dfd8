package io.lodestone.kubernetes.resource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.api.LodestoneException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ObjectQueryTest {
  private static final List<ResourceType> CUSTOM =
      List.of(
          ResourceType.custom("serving.example.com", "services", true),
          ResourceType.custom("v8engine.example.com", "clusters", false),
          ResourceType.custom("db.example.com", "clusters", true));

  @ParameterizedTest
  @CsvSource({
    "Deployment/web, deployments/default/web", "deploy.v1.apps web, deployments/default/web",
        "pods.v1./a.b, pods/default/a.b",
    "no/a.example.com, minions/a.example.com", "services/web, services/specs/default/web",
        "services.serving/web, serving.example.com/services/default/web",
    "clusters.v8engine.example.com/a, v8engine.example.com/clusters/a",
        "clusterrole/system:node, clusterroles/system:node"
  })
  void aNameLeadsToItsKeyAndBack(String typed, String path) throws Exception {
    ObjectRef object = resolve(typed).named().get(0);

    assertThat(KeyLayout.DEFAULT.key(object).toStringUtf8()).isEqualTo("/registry/" + path);
    assertThat(KeyLayout.DEFAULT.parse(KeyLayout.DEFAULT.key(path))).contains(object);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "masterleases/192.0.2.1",
        "ranges/serviceips",
        "health",
        "pods/web",
        "pods/a/b/c",
        ""
      })
  void theServersOwnKeysAreNoObjects(String path) {
    assertThat(KeyLayout.DEFAULT.parse(KeyLayout.DEFAULT.key(path))).isEmpty();
  }

  @Test
  void aNameOfTwoCustomTypesIsNotGuessed() {
    assertThatThrownBy(() -> resolve("clusters/a"))
        .hasMessage("several resource types are called clusters");
  }

  @Test
  void anyArgumentsAreReadOrRefused() throws Exception {
    Random random = new Random(40);
    List<String> pieces = List.of("po", "all", "web", "v1", "apps", ".", "/", ",", " ", "\n");
    for (int i = 0; i < 1_000; i++) {
      try {
        assertThat(
                resolve(
                        random
                            .ints(random.nextInt(6), 0, pieces.size())
                            .mapToObj(pieces::get)
                            .collect(Collectors.joining()))
                    .patterns())
            .isNotEmpty();
      } catch (LodestoneException e) {
        assertThat(e.hint()).isNotEmpty();
      }
    }
  }

  private static ObjectSelection resolve(String line) throws IOException {
    return new ObjectQuery(
            List.of(line.split(" ", -1)), Optional.empty(), false, false, LabelSelector.EVERYTHING)
        .resolve(
            new CustomTypes() {
              @Override
              public Optional<ResourceType> named(String name) {
                return CUSTOM.stream()
                    .filter(type -> type.qualifiedName().equals(name))
                    .findFirst();
              }

              @Override
              public List<ResourceType> all() {
                return CUSTOM;
              }
            });
  }
}
