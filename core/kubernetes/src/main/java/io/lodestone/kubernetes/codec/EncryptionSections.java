package io.lodestone.kubernetes.codec;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Iterables;
import com.google.common.collect.Streams;
import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The sections of an {@code EncryptionConfiguration}, each of which gives some resources their
 * providers. The first provider of a section writes, and all of them read. So one that is appended
 * lets the API server read more, and changes nothing else. Immutable.
 */
@NullMarked
public final class EncryptionSections {
  private static final String SECTIONS = "resources";
  private static final String PROVIDERS = "providers";
  private static final String IDENTITY = "identity";

  /** What Kubernetes' protobuf, JSON and CBOR begin with. */
  private static final List<ByteString> ENCODINGS =
      Stream.of("6b387300", "7b22", "d9d9f7").map(ByteString::fromHex).toList();

  private final Path file;
  private final JsonNode root;

  private EncryptionSections(Path file, JsonNode root) {
    this.file = file;
    this.root = root;
  }

  /** Fails with a hint if the file is no such configuration. */
  public static EncryptionSections read(Path file) {
    JsonNode root = JsonTrees.read(file);
    EncryptionConfiguration unused = EncryptionConfiguration.of(file, root);
    return new EncryptionSections(file, root);
  }

  /** Returns the sections of an API server that encrypts nothing. */
  public static EncryptionSections none() {
    return new EncryptionSections(Path.of(""), JsonTrees.object());
  }

  /** Whether an API server can read such values. Of a KMS plugin, only the name is compared. */
  public boolean canRead(ValueSample sample) {
    Optional<JsonNode> section = sectionOf(sample);
    if (sample.keyId().isEmpty()) {
      return section.stream().allMatch(one -> providers(one).anyMatch(it -> it.has(IDENTITY)));
    }
    // Some resources have another name in their keys, so that any section may be theirs.
    Stream<JsonNode> candidates =
        section.isPresent() || sample.blocksReadiness() ? section.stream() : sections();
    return candidates.flatMap(EncryptionSections::providers).anyMatch(it -> reads(it, sample));
  }

  /**
   * Returns these sections with one more provider, which reads such values; empty if neither these
   * nor {@code others} have its key. A KMS plugin is never added, since it may be gone.
   */
  public Optional<EncryptionSections> withProviderFor(
      ValueSample sample, List<EncryptionSections> others) {
    if (sample.keyId().isEmpty()) {
      return Optional.of(append(identity(), sample, List.of()));
    }
    for (EncryptionSections source : Iterables.concat(others, List.of(this))) {
      for (JsonNode section : source.sections().toList()) {
        Optional<JsonNode> provider =
            providers(section)
                .flatMap(EncryptionSections::eachKeyAlone)
                .filter(one -> reads(one, sample))
                .findFirst();
        if (provider.isPresent()) {
          return Optional.of(
              append(provider.get(), sample, JsonTrees.texts(section.path(SECTIONS))));
        }
      }
    }
    return Optional.empty();
  }

  /**
   * @param names the resources that the provider had, for a section that is no longer there
   */
  private EncryptionSections append(JsonNode provider, ValueSample sample, List<String> names) {
    EncryptionSections changed = new EncryptionSections(file, root.deepCopy());
    Optional<JsonNode> own = changed.sectionOf(sample);
    if (own.isPresent()) {
      own.get().withArrayProperty(PROVIDERS).add(provider);
      return changed;
    }
    List<String> unlisted = new ArrayList<>(names);
    for (JsonNode section : changed.sections().toList()) {
      if (unlisted.removeAll(JsonTrees.texts(section.path(SECTIONS)))) {
        section.withArrayProperty(PROVIDERS).add(provider);
      }
    }
    if (!unlisted.isEmpty()) {
      ObjectNode section = changed.root.withArrayProperty(SECTIONS).addObject();
      unlisted.forEach(section.putArray(SECTIONS)::add);
      section.putArray(PROVIDERS).add(identity()).add(provider);
    }
    return changed;
  }

  private Stream<JsonNode> sections() {
    return Streams.stream(root.path(SECTIONS));
  }

  private static Stream<JsonNode> providers(JsonNode section) {
    return Streams.stream(section.path(PROVIDERS));
  }

  private Optional<JsonNode> sectionOf(ValueSample sample) {
    return sections()
        .filter(
            section ->
                JsonTrees.texts(section.path(SECTIONS)).stream()
                    .anyMatch(name -> covers(name, sample)))
        .findFirst();
  }

  /** Keys do not show the group of a built-in resource, and some belong to no resource at all. */
  private static boolean covers(String name, ValueSample sample) {
    if (name.startsWith("*")) {
      return sample.blocksReadiness() && (name.equals("*.") || name.equals("*.*"));
    }
    return name.equals(sample.resource())
        || (!sample.blocksReadiness() && name.startsWith(sample.resource() + "."));
  }

  private static Stream<JsonNode> eachKeyAlone(JsonNode provider) {
    return provider.properties().stream()
        .flatMap(
            cipher ->
                Streams.stream(cipher.getValue().path("keys"))
                    .map(
                        key -> {
                          ObjectNode alone = JsonTrees.object();
                          alone.putObject(cipher.getKey()).putArray("keys").add(key);
                          return alone;
                        }));
  }

  private boolean reads(JsonNode provider, ValueSample sample) {
    EncryptionKeyId id = sample.keyId().orElseThrow();
    if (id.provider().equals("kms")) {
      return provider.path("kms").path("name").asText().equals(id.name());
    }
    return EncryptionConfiguration.keysIn(file, provider)
        .decrypt(ByteString.copyFromUtf8(sample.key()), sample.value())
        .stream()
        .anyMatch(plain -> ENCODINGS.stream().anyMatch(plain::startsWith));
  }

  private static ObjectNode identity() {
    ObjectNode provider = JsonTrees.object();
    provider.putObject(IDENTITY);
    return provider;
  }

  /** Returns a copy of the whole configuration. */
  public JsonNode toTree() {
    return root.deepCopy();
  }
}
