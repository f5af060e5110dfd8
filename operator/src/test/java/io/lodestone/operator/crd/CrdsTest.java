package io.lodestone.operator.crd;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonClassDescription;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.crd.generator.annotation.AdditionalPrinterColumn;
import io.fabric8.crdv2.generator.CRDGenerator;
import io.fabric8.crdv2.generator.CRDPostProcessor;
import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceColumnDefinition;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinitionVersion;
import io.fabric8.kubernetes.api.model.apiextensions.v1.JSONSchemaProps;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.fabric8.kubernetes.client.utils.YamlDumpSettingsBuilder;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The chart's definitions are those that the classes of the resources describe. After a change of
 * the classes, {@code -Dlodestone.update=true} writes them again.
 */
final class CrdsTest {
  private static final Path SHIPPED = Path.of("chart", "crds");
  private static final String READY = ".status.conditions[?(@.type==\"Ready\")]";

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(
      classes = {
        ClusterResource.class,
        BackupResource.class,
        RestoreResource.class,
        ReplicaResource.class,
        MigrationResource.class
      })
  void theChartHasTheDefinitionOf(Class<? extends HasMetadata> type) throws IOException {
    ObjectMapper mapper = ResourceJson.mapper();
    new CRDGenerator()
        .withObjectMapper(
            mapper,
            new KubernetesSerialization(
                mapper, false, new YamlDumpSettingsBuilder().setMinimizeQuotes(true).build()))
        .withPostProcessor(new Completion(type))
        .customResourceClasses(List.of(type))
        .inOutputDir(folder.toFile())
        .generate();
    String generated =
        Files.readString(folder.resolve(HasMetadata.getFullResourceName(type) + "-v1.yml"));
    Path shipped = SHIPPED.resolve(HasMetadata.getPlural(type) + ".yaml");
    if (Boolean.getBoolean("lodestone.update")) {
      Files.writeString(shipped, generated);
    }

    assertThat(shipped).hasContent(generated);
  }

  /** The rules list the fields one by one, so a new field could be changed unless it is added. */
  @ParameterizedTest
  @ValueSource(classes = {EtcdRestoreSpec.class, EtcdRestoreSpec.IntoKeys.class})
  void aRuleComparesEveryFieldOfARestoreWithItsOldValue(Class<?> part) {
    String rules =
        Stream.of(part.getAnnotationsByType(ValidationRule.class))
            .map(ValidationRule::value)
            .collect(Collectors.joining());

    assertThat(part.getRecordComponents())
        .allSatisfy(field -> assertThat(rules).contains("oldSelf." + field.getName()));
  }

  /**
   * Adds the columns that all resources have, keeps the others in their order, and checks that
   * every field is explained.
   */
  private record Completion(Class<?> type) implements CRDPostProcessor {
    @Override
    public HasMetadata process(HasMetadata definition, String apiVersion) {
      CustomResourceDefinitionVersion version =
          ((CustomResourceDefinition) definition).getSpec().getVersions().get(0);
      List<CustomResourceColumnDefinition> columns =
          new ArrayList<>(
              List.of(
                  column("Ready", "string", READY + ".status", 0),
                  column("Reason", "string", READY + ".reason", 0)));
      for (AdditionalPrinterColumn own : type.getAnnotationsByType(AdditionalPrinterColumn.class)) {
        columns.add(column(own.name(), own.type().getValue(), own.jsonPath(), 0));
      }
      columns.add(column("Age", "date", ".metadata.creationTimestamp", 0));
      columns.add(column("Message", "string", READY + ".message", 1));
      version.setAdditionalPrinterColumns(columns);
      JSONSchemaProps schema = version.getSchema().getOpenAPIV3Schema();
      Type[] parts = ((ParameterizedType) type.getGenericSuperclass()).getActualTypeArguments();
      describe(schema, type);
      describe(schema.getProperties().get("spec"), parts[0]);
      describe(schema.getProperties().get("status"), parts[1]);
      removeDoubleRules(schema);
      assertExplained(type.getSimpleName(), schema);
      return definition;
    }

    /** The API server drops a priority of 0, so each apply would count as a change. */
    private static CustomResourceColumnDefinition column(
        String name, String type, String path, int priority) {
      return new CustomResourceColumnDefinition(
          null, null, path, name, priority == 0 ? null : priority, type);
    }

    /** The generator reads the descriptions of fields only. */
    private static void describe(JSONSchemaProps schema, Type type) {
      schema.setDescription(((Class<?>) type).getAnnotation(JsonClassDescription.class).value());
    }

    /** The generator finds the rule of a record's component on its field and on its accessor. */
    private static void removeDoubleRules(JSONSchemaProps field) {
      field.setXKubernetesValidations(
          Stream.ofNullable(field.getXKubernetesValidations())
              .flatMap(List::stream)
              .distinct()
              .toList());
      field.getProperties().values().forEach(Completion::removeDoubleRules);
    }

    private static void assertExplained(String path, JSONSchemaProps field) {
      assertThat(field.getDescription()).as(path).isNotBlank();
      field.getProperties().forEach((name, inner) -> assertExplained(path + "." + name, inner));
    }
  }
}
