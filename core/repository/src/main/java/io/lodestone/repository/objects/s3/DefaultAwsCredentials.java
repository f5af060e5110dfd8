package io.lodestone.repository.objects.s3;

import com.google.common.base.Suppliers;
import io.lodestone.api.LodestoneException;
import io.lodestone.tls.ReloadedFiles;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileLocation;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
import software.amazon.awssdk.profiles.ProfileProperty;
import software.amazon.awssdk.utils.SdkAutoCloseable;

/**
 * Credentials as the AWS SDK finds them: in variables, profiles and roles. The SDK alone would read
 * the profile files once; this class reads them again when they change. Without any, a bucket at
 * Google gets Google's default credentials. Thread-safe.
 */
final class DefaultAwsCredentials implements AwsCredentialsProvider, SdkAutoCloseable {
  private final Supplier<ReloadedFiles<ProfileFile>> profiles =
      Suppliers.memoize(DefaultAwsCredentials::profileFiles);
  private final DefaultCredentialsProvider provider =
      DefaultCredentialsProvider.builder().profileFile(() -> profiles.get().lastUsable()).build();
  private final Optional<GoogleTokens> google;
  private volatile boolean found;

  DefaultAwsCredentials(Optional<GoogleTokens> google) {
    this.google = google;
  }

  private static ReloadedFiles<ProfileFile> profileFiles() {
    return new ReloadedFiles<>(
        List.of(
            ProfileFileLocation.credentialsFilePath(), ProfileFileLocation.configurationFilePath()),
        DefaultAwsCredentials::readProfiles);
  }

  private static ProfileFile readProfiles() {
    try {
      return ProfileFile.defaultProfileFile();
    } catch (IllegalArgumentException | IllegalStateException | UncheckedIOException e) {
      throw new LodestoneException(
          "cannot read the AWS profiles: " + e.getMessage(),
          "correct "
              + ProfileFileLocation.credentialsFilePath()
              + " or "
              + ProfileFileLocation.configurationFilePath(),
          e);
    }
  }

  /**
   * Whether credentials were ever found. If so, finding none later is a failure of the service that
   * renews them, not a mistake of the settings.
   */
  boolean wereFound() {
    return found;
  }

  /** Whether the credentials are a token from Google. */
  boolean usesToken() {
    return google.filter(GoogleTokens::isInUse).isPresent();
  }

  /** What to do if no credentials are found. */
  String hint() {
    String name = ProfileFileSystemSetting.AWS_PROFILE.getStringValueOrThrow();
    Map<String, String> profile =
        profiles.get().lastUsable().profile(name).map(Profile::properties).orElse(Map.of());
    if (profile.containsKey(ProfileProperty.SSO_ACCOUNT_ID)) {
      return "the profile %1$s needs an IAM Identity Center session: run 'aws sso login --profile %1$s'"
          .formatted(name);
    }
    if (profile.containsKey(ProfileProperty.LOGIN_SESSION)) {
      return "the profile %1$s needs a session: run 'aws login --profile %1$s'".formatted(name);
    }
    return S3Failures.SET_KEYS
        + ", give this machine a role, or add keys to the profile "
        + name
        + " in "
        + ProfileFileLocation.credentialsFilePath()
        + (google.isPresent() ? GoogleTokens.HINT : "");
  }

  @Override
  public AwsCredentials resolveCredentials() {
    AwsCredentials credentials =
        google
            .filter(GoogleTokens::isInUse)
            .map(GoogleHttpClient::bearer)
            .orElseGet(this::firstFound);
    found = true;
    return credentials;
  }

  private AwsCredentials firstFound() {
    try {
      return provider.resolveCredentials();
    } catch (SdkClientException e) {
      return google
          .filter(tokens -> !found && tokens.hasSource())
          .map(GoogleHttpClient::bearer)
          .orElseThrow(() -> e);
    }
  }

  @Override
  public void close() {
    provider.close();
  }
}
