package io.lodestone.operator.crd;

import com.fasterxml.jackson.annotation.JsonClassDescription;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.model.annotation.SpecReplicas;
import java.util.Optional;

/** The options of {@code lodestone replica}, and how many run. */
@JsonClassDescription("What is copied, and how it is served.")
public record EtcdReplicaSpec(
    @JsonPropertyDescription("The EtcdCluster to follow.")
        @Required
        @Pattern(LodestoneResource.OBJECT_NAME)
        String cluster,
    @JsonPropertyDescription("How many copies there are.")
        @Default("1")
        @Min(0)
        @Max(64)
        @SpecReplicas
        int replicas,
    @JsonPropertyDescription("Hand writes to the cluster. Otherwise they are refused.")
        @Default("true")
        boolean forward,
    @JsonPropertyDescription(
            "How often each copy is compared with the cluster by HashKV, for example 1h. A member"
                + " of etcd answers no writes meanwhile. Default: never.")
        Optional<String> verifyInterval,
    @JsonPropertyDescription(
            "A Secret with tls.crt and tls.key for NAME-replica.NAMESPACE.svc, from the cluster's"
                + " authority. Needed if the cluster speaks TLS. If the cluster is reached with a"
                + " client certificate, the copies ask for one too.")
        @Pattern(LodestoneResource.OBJECT_NAME)
        Optional<String> tlsSecret,
    @JsonPropertyDescription("The volume of each copy, with room for the database twice.")
        @Default("{}")
        @ValidationRule(
            value = "self == oldSelf",
            message = "cannot be changed: enlarge the claims themselves")
        StorageSpec storage) {}
