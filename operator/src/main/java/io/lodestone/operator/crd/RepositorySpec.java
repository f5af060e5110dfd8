package io.lodestone.operator.crd;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.Optional;

/** A backup repository, and the Secrets that open it. */
public record RepositorySpec(
    @JsonPropertyDescription(
            "s3://bucket/prefix?region=NAME&endpoint=URL,"
                + " minio://host:port/bucket/prefix?tls=false, or azure://container/prefix.")
        @Required
        @Size(max = 2048)
        @ValidationRule(
            value = "self.contains('://') && !self.startsWith('file:') && !self.startsWith('http')",
            message = "must begin with s3:// or the scheme of another object store")
        String address,
    @JsonPropertyDescription(
            "A Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, and with ca.crt if the"
                + " object store has a private authority. Without it, the identity of the pod is used, if the chart"
                + " allows that for this namespace."
                + " For azure:// it is required, with AZURE_STORAGE_ACCOUNT, and AZURE_STORAGE_KEY or AZURE_STORAGE_SAS_TOKEN.")
        @Pattern(LodestoneResource.OBJECT_NAME)
        Optional<String> credentialsSecret,
    @JsonPropertyDescription(
            "A Secret with keyset.json from 'lodestone backup keygen', which encrypts the backup."
                + " Keep a copy outside of this cluster.")
        @Pattern(LodestoneResource.OBJECT_NAME)
        Optional<String> keysetSecret) {}
