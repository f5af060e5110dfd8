package io.lodestone.repository.objects;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;

/**
 * The variables that the clients of object stores and key services see. Java cannot set a variable,
 * so added ones reach the libraries as system properties. Like the environment, they apply to the
 * whole process, but child processes do not inherit them. Thread-safe.
 */
@NullMarked
public final class ClientEnvironment {
  private static final Map<String, String> AWS_PROPERTIES =
      Map.ofEntries(
          Map.entry("AWS_ENDPOINT_URL", "aws.endpointUrl"),
          Map.entry("AWS_ENDPOINT_URL_S3", "aws.endpointUrlS3"),
          Map.entry("AWS_ENDPOINT_URL_KMS", "aws.endpointUrlKms"),
          Map.entry("AWS_ENDPOINT_URL_STS", "aws.endpointUrlSts"),
          Map.entry("AWS_REGION", "aws.region"),
          Map.entry("AWS_ACCESS_KEY_ID", "aws.accessKeyId"),
          Map.entry("AWS_SECRET_ACCESS_KEY", "aws.secretAccessKey"),
          Map.entry("AWS_SESSION_TOKEN", "aws.sessionToken"),
          Map.entry("AWS_PROFILE", "aws.profile"),
          Map.entry("AWS_CONFIG_FILE", "aws.configFile"),
          Map.entry("AWS_SHARED_CREDENTIALS_FILE", "aws.sharedCredentialsFile"),
          Map.entry("AWS_ROLE_ARN", "aws.roleArn"),
          Map.entry("AWS_WEB_IDENTITY_TOKEN_FILE", "aws.webIdentityTokenFile"),
          Map.entry("AWS_ROLE_SESSION_NAME", "aws.roleSessionName"),
          Map.entry("AWS_EC2_METADATA_SERVICE_ENDPOINT", "aws.ec2MetadataServiceEndpoint"),
          Map.entry("AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE", "aws.ec2MetadataServiceEndpointMode"),
          Map.entry("AWS_EC2_METADATA_DISABLED", "aws.disableEc2Metadata"));
  private static final Map<String, String> ADDED = new ConcurrentHashMap<>();

  private ClientEnvironment() {}

  /** Adds a variable for the clients that are created from now on. Only a program may call this. */
  public static void add(String name, String value) {
    ADDED.put(name, value);
    if (AWS_PROPERTIES.containsKey(name)) {
      System.getProperties().putIfAbsent(AWS_PROPERTIES.get(name), value);
    }
    if (name.startsWith("AWS_") || name.startsWith("MINIO_")) {
      System.getProperties().putIfAbsent(name, value); // MinIO's client uses the variable's name.
    }
  }

  /** Returns the variables of the process and the added ones. */
  public static Map<String, String> variables() {
    Map<String, String> all = new HashMap<>(System.getenv());
    all.putAll(ADDED);
    return all;
  }
}
