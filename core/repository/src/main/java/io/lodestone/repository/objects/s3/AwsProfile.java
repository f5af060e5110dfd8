package io.lodestone.repository.objects.s3;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.profiles.ProfileFile;

/**
 * The AWS profile that a process with some variables and a home folder would use. It need not
 * exist. Immutable.
 */
@NullMarked
final class AwsProfile {
  static final String CONFIG_VARIABLE = "AWS_CONFIG_FILE";
  static final String CREDENTIALS_VARIABLE = "AWS_SHARED_CREDENTIALS_FILE";

  /** How a profile logs in. */
  enum Login {
    NONE,
    /** With lasting keys of its own. */
    KEYS,
    /** With a role or a program that gives new keys without a person. */
    RENEWED,
    /** With a session that only a person can begin again. */
    SESSION
  }

  private final String name;
  private final Map<String, Path> files;
  private final ProfileFile content;

  AwsProfile(Map<String, String> variables, Path home) {
    Path config = file(variables, CONFIG_VARIABLE, home, "config");
    Path credentials = file(variables, CREDENTIALS_VARIABLE, home, "credentials");
    this.name = S3Backend.first(variables, "AWS_PROFILE").orElse("default");
    this.files = Map.of(CONFIG_VARIABLE, config, CREDENTIALS_VARIABLE, credentials);
    this.content = read(config, credentials);
  }

  private static Path file(
      Map<String, String> variables, String variable, Path home, String usual) {
    String path = S3Backend.first(variables, variable).orElse("~/.aws/" + usual);
    return (path.startsWith("~/") ? home.resolve(path.substring(2)) : Path.of(path))
        .toAbsolutePath();
  }

  private static ProfileFile read(Path config, Path credentials) {
    ProfileFile.Aggregator both = ProfileFile.aggregator();
    try {
      if (Files.isRegularFile(credentials)) {
        both.addFile(
            ProfileFile.builder().content(credentials).type(ProfileFile.Type.CREDENTIALS).build());
      }
      if (Files.isRegularFile(config)) {
        both.addFile(
            ProfileFile.builder().content(config).type(ProfileFile.Type.CONFIGURATION).build());
      }
      return both.build();
    } catch (IllegalArgumentException | IllegalStateException | UncheckedIOException e) {
      throw new LodestoneException(
          "cannot read the AWS profiles: " + e.getMessage(),
          "correct " + credentials + " or " + config,
          e);
    }
  }

  String name() {
    return name;
  }

  /** Its two files, by the variables that name them. */
  Map<String, Path> files() {
    return files;
  }

  Login login() {
    return login(name, new HashSet<>());
  }

  /** Decides in the same order as the SDK. */
  private Login login(String profile, Set<String> visited) {
    if (!visited.add(profile)) {
      return Login.RENEWED; // The SDK refuses such a circle when the login is tried.
    }
    if (has(profile, "role_arn") && has(profile, "web_identity_token_file")) {
      return Login.RENEWED;
    }
    if (has(
        profile,
        "sso_role_name",
        "sso_account_id",
        "sso_region",
        "sso_start_url",
        "sso_session",
        "login_session")) {
      return Login.SESSION;
    }
    if (has(profile, "role_arn") && has(profile, "source_profile", "credential_source")) {
      boolean fromSession =
          property(profile, "source_profile")
              .filter(source -> login(source, visited) == Login.SESSION)
              .isPresent();
      return fromSession || has(profile, "mfa_serial") ? Login.SESSION : Login.RENEWED;
    }
    if (has(profile, "credential_process")) {
      return Login.RENEWED;
    }
    if (has(profile, "aws_session_token")) {
      return Login.SESSION;
    }
    return has(profile, "aws_access_key_id") && has(profile, "aws_secret_access_key")
        ? Login.KEYS
        : Login.NONE;
  }

  /** Only for {@link Login#KEYS}. */
  ObjectStoreCredentials keys() {
    return new ObjectStoreCredentials(
        property(name, "aws_access_key_id").orElseThrow(),
        property(name, "aws_secret_access_key").orElseThrow());
  }

  Optional<String> region() {
    return property(name, "region");
  }

  /** The endpoint of all services. */
  Optional<String> endpoint() {
    return property(name, "endpoint_url");
  }

  Optional<String> endpointOfS3() {
    return property(name, "services")
        .flatMap(section -> content.getSection("services", section))
        .flatMap(services -> services.property("s3.endpoint_url"));
  }

  private boolean has(String profile, String... anyOf) {
    return Stream.of(anyOf).anyMatch(key -> property(profile, key).isPresent());
  }

  private Optional<String> property(String profile, String key) {
    return content
        .profile(profile)
        .flatMap(found -> found.property(key))
        .filter(value -> !value.isBlank());
  }

  @Override
  public String toString() {
    return "the AWS profile " + name;
  }
}
