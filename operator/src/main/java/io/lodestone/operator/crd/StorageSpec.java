package io.lodestone.operator.crd;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Pattern;
import java.util.Optional;

/** A volume that the operator claims. */
public record StorageSpec(
    @JsonPropertyDescription("The size of the claim.")
        @Default("8Gi")
        @Pattern("^[0-9]+(\\.[0-9]+)?[MGT]i?$")
        String size,
    @JsonPropertyDescription("The class of the claim. Without it, the cluster's default.")
        Optional<String> storageClassName) {}
