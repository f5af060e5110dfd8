package io.lodestone.repository.keys;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.objects.AwsHttpClients;
import io.lodestone.settings.InvalidConfigException;
import java.time.Duration;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.kms.KmsClient;

/**
 * A symmetric key of AWS KMS. Credentials and endpoint are those that the AWS SDK finds; the region
 * is the key's. Calls are rare, so each has a client of its own. Immutable.
 */
record AwsKmsKey(String arn, String region) implements WrappingKey {
  private static final Pattern ADDRESS =
      Pattern.compile(
          "aws-kms://(arn:aws[a-z-]*:kms:([a-z][a-z0-9-]*[a-z0-9]):[0-9]{12}:(?:key|alias)/[A-Za-z0-9/_-]+)");

  /** KMS requires the same context for decrypting. Key policies can test it. */
  private static final Map<String, String> CONTEXT = Map.of("lodestone", "keyset");

  private static final Duration TIMEOUT = Duration.ofSeconds(15);

  static AwsKmsKey parse(String address) {
    Matcher parts = ADDRESS.matcher(address);
    if (!parts.matches()) {
      throw new InvalidConfigException(
          "the address of the wrapping key is not the ARN of a KMS key",
          "write aws-kms://arn:aws:kms:REGION:ACCOUNT:key/ID, or alias/NAME in place of key/ID");
    }
    return new AwsKmsKey(parts.group(1), parts.group(2));
  }

  @Override
  public byte[] wrap(byte[] secret) {
    return call(
        "kms:Encrypt",
        kms ->
            kms.encrypt(
                    request ->
                        request
                            .keyId(arn)
                            .encryptionContext(CONTEXT)
                            .plaintext(SdkBytes.fromByteArray(secret)))
                .ciphertextBlob());
  }

  /** Names no key, since the ciphertext does, and an alias may lead to another one by now. */
  @Override
  public byte[] unwrap(byte[] wrapped) {
    return call(
        "kms:Decrypt",
        kms ->
            kms.decrypt(
                    request ->
                        request
                            .encryptionContext(CONTEXT)
                            .ciphertextBlob(SdkBytes.fromByteArray(wrapped)))
                .plaintext());
  }

  private byte[] call(String action, Function<KmsClient, SdkBytes> request) {
    try (DefaultCredentialsProvider credentials = DefaultCredentialsProvider.builder().build();
        KmsClient kms =
            KmsClient.builder()
                .region(Region.of(region))
                .credentialsProvider(credentials)
                .httpClientBuilder(new AwsHttpClients().createHttpClientBuilder())
                .overrideConfiguration(configuration -> configuration.apiCallTimeout(TIMEOUT))
                .build()) {
      return request.apply(kms).asByteArray();
    } catch (AwsServiceException e) {
      throw new LodestoneException(
          "AWS refused " + action + " with " + arn + ": " + e.getMessage(),
          "check that the key exists and is enabled, and that its policy allows this user "
              + action,
          e);
    } catch (SdkException e) {
      throw new KeyServiceUnavailableException(
          "cannot call AWS KMS for " + action + " with " + arn + ": " + e.getMessage(),
          "check the network, and provide credentials through the AWS variables, a profile"
              + " or a role",
          e);
    }
  }
}
